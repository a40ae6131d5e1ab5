import { defineMessages } from '../base/messageCatalog.ts';

/** Problems and notes of a NetBox comparison. Each is shown after the label of its object. */
export const netboxFindingMessages = defineMessages('netboxFinding', {
  duplicateCluster: 'appears to be the same Proxmox cluster as {cluster}',
  clusterNotPolled: 'not checked yet',
  clusterSkipped: 'The cluster was skipped. {reason}',
  noPluginEndpoint:
    "The plugin has no Proxmox endpoint for this cluster, so the plugin's records were skipped.",
  clusterUnlinked:
    'The cluster is not linked to the endpoint {endpoint}, because this version of the plugin links only clusters that it creates. To link it, see "Linking an existing cluster" in the manual.',
  siteUndecided:
    'The cluster was not created because its site depends on device matches that have not been confirmed. Confirm or reject all of the matches in a single sync.',
  allObjectsOfKind: 'All {kind} objects',
  kindSkipped: 'These objects were skipped. {reason}',
  nodeInterfacesUnreadable: "The node's interfaces could not be read: {reason}",
  guestConfigUnreadable: "The guest's disks and interfaces could not be read: {reason}",
  disksUnparsable: 'The disks were not updated because one of them could not be parsed.',
  unknownGuestType: 'The guest was skipped because it is neither a VM nor a container.',
  invalidHostName: 'The host name "{hostName}" is not a valid DNS name.',
  nameTaken: 'The object is named "{name}" in NetBox because "{takenName}" is already in use.',
  nameTruncated: 'The name was shortened to "{name}" because NetBox allows at most {limit} characters.',
  configuredObjectMissing: 'The configured {kind} (slug {slug}) does not exist in NetBox.',
  requiredFieldMissing: 'The object cannot be created because its {field} does not exist.',
  customFieldWrongType: 'NetBox already has a custom field {name} of type {type}. Rename that field.',
  customFieldNotAssigned:
    'The custom field {name} is not enabled for {types}. Add them to its object types in NetBox.',
  mappingNotFound:
    'The mapping refers to the {kind} {target}, which was not found in NetBox. Correct the mapping.',
  mappingAmbiguous:
    'The mapping refers to the {kind} {target}, but several objects have that name. Use the ID in the mapping.',
  mappingInUse:
    'The mapping refers to the {kind} {target}, which belongs to another Proxmox object. Correct the mapping.',
  ownerHidden:
    'The object was skipped because it matches the {kind} {name} (ID {id}), which the token cannot see. Allow the token to view and change it.',
  duplicateObject:
    'NetBox has two records for this object: {kind} {syncedId} ({syncedName}), which is synced, and {kind} {otherId} ({otherName}), which is not. Delete one of them.',
  manualValuesPreserved:
    'The object was entered manually, so its values were kept ({differences}). To sync them, use --adopt {name}.',
  valueDifference: '{field} is {netboxValue} in NetBox and {proxmoxValue} in Proxmox',
  keptAtTakeover:
    'These values differ from Proxmox, so they are treated as manual edits and kept: {values}. Remove any outdated ones in NetBox.',
  keptTag: 'tag {tag}',
  keptVlan: 'VLAN {vid}',
  addressesWithoutNic:
    '{count} {count:address was|addresses were} not synced, because no network device in Proxmox has the MAC address of these interfaces: {interfaces}. To hide this note, add the addresses to netbox.excludePrefixes.',
  tagsShareSlug:
    'The tags {tag} and {other} have the same slug, so NetBox shows them as one tag. Rename one of them in Proxmox.',
  tagRestricted: 'The tag {tag} was not added because NetBox restricts it to other object types.',
  diskNotInProxmox: "This disk does not exist in Proxmox, but NetBox includes it in the VM's disk size.",
  diskMayExist:
    'The disk was not added because it may duplicate a manually entered disk ({disks}). Rename the existing disk to {disk}, or use --adopt {name} to add the new one.',
  preservedForUserData:
    'The object no longer exists in Proxmox. It was kept because it has manually entered data ({userData}).',
  preservedUnchecked:
    'The object no longer exists in Proxmox. It was kept because the token cannot view these kinds of objects, which may depend on it: {kinds}. Allow the token to view them.',
  sharedAddress: 'This address is marked as shared in NetBox, so it was not changed.',
  addressAssigned: 'The address was not added to {nic} because it is already assigned to {owner} in NetBox.',
  addressAssignedElsewhere:
    'The address was not added because it is already assigned to another object in NetBox.',
  addressInPopulatedRange:
    'The address was not added because it is in the IP range starting at {start}, which is marked as populated.',
  vrfNotFound:
    'The address was skipped because NetBox has no VRF with the configured name or route distinguisher "{vrf}".',
  vrfAmbiguous:
    'The address was skipped because NetBox has several VRFs named "{vrf}". Configure the route distinguisher instead.',
  vrfsUnreadable:
    'The address was skipped because the configured VRF "{vrf}" could not be looked up. {reason}',
  vrfUndetermined:
    'The address was skipped because its VRF is ambiguous. The address or its prefix exists in these VRFs: {tables}. Set netbox.vrfs, or set the VRF of its interface.',
  globalTable: 'global table',
  vlanAmbiguous:
    'No VLAN was assigned because NetBox has several VLANs with the ID {vid}. Assign the correct one in NetBox, and the sync will keep it.',
  vlanScopeUnknown:
    'No VLAN was assigned because VLAN {vid} is in a group that may belong to another site. Assign the correct one in NetBox, and the sync will keep it.',
  nodeRemoved:
    'The node no longer exists in Proxmox. Delete device {id} in NetBox, or remove it from the cluster.',
  deviceReplaced:
    'Another device now represents the node {node}. Delete device {id} in NetBox, or remove it from the cluster.',
  deletionUnsafe:
    'The VM was not deleted because the token cannot see all of its interfaces, disks and addresses. Delete it in NetBox, or allow the token to view them.',
  deletionUnchecked:
    'The VM was not deleted because the token cannot view these kinds of objects, which may depend on it: {kinds}. Delete it in NetBox, or allow the token to view them.',
  metadataUnclosed: 'The closing line with three backticks is missing.',
  metadataNotObject: 'The content is not a JSON object.',
  metadataNotId: 'The value of "{key}" is not a positive integer.',
});

/** Warnings about plugin settings that the aggregator does not support. */
export const pluginSettingMessages = defineMessages('pluginSetting', {
  label: 'Plugin setting',
  unsupported: '{name} is not supported. {behavior}',
  interfaceNames: 'Interfaces keep their Proxmox names.',
  linkLocal: 'Link-local addresses are always skipped.',
  primaryIp:
    "Both primary addresses are set, and NetBox's PREFER_IPV4 setting determines which one is preferred.",
  missingObjects: 'Missing roles, types, tags and custom fields are always created.',
  sdn: 'SDN is not synced.',
  vlans: 'Existing VLANs are never changed.',
  cloud: 'Cloud provisioning is not available.',
  tuning: 'This setting applies only to proxbox-api and has no effect on the aggregator.',
});
