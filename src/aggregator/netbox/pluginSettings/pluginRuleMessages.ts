import { defineMessages } from '../../../base/messageCatalog.ts';

/** Problems with the plugin's tenant rules and with description metadata. */
export const pluginRuleMessages = defineMessages('pluginRule', {
  tenantRules: 'Tenant rules',
  patternInvalid:
    'The pattern "{pattern}" was skipped because it is invalid or uses unsupported syntax. Correct it in the plugin settings.',
  patternTooSlow:
    'No tenant was assigned because the pattern "{pattern}" takes too long to match against this name. Simplify the pattern.',
  multipleTenantTags:
    'No tenant was assigned because the guest has multiple {prefix} tags. Remove all but one.',
  tenantsForbidden:
    'No tenant was assigned because the NetBox token cannot view tenants. Grant the token that permission.',
  tenantGroupsForbidden:
    'No tenant was assigned because the NetBox token cannot view tenant groups. Grant the token that permission.',
  tenantNotFound:
    'No tenant was assigned because NetBox has no tenant with the slug "{slug}". Create that tenant.',
  metadataInvalid: "The netbox-metadata block is invalid. {errors} Correct the guest's notes in Proxmox.",
  unsupportedKey: 'The key "{key}" is not supported.',
  idNotFound: 'No {field} with ID {id} was found in NetBox.',
  clusterInUse: 'The cluster {cluster} is synced from another Proxmox cluster.',
  deviceOutsideCluster: "Device {device} is not in the VM's cluster.",
  siteConflict: "Site ID {id} does not match the site of the VM's cluster or device.",
  deviceDiffers: 'The guest runs on {node}, but its netbox-metadata block assigns it to the device {device}.',
});
