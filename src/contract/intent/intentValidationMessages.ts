import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors for intent documents, approval requests, keys and settings. */
export const intentValidationMessages = defineMessages('intentValidation', {
  expectedLike: 'must be a value such as {example}',
  mappingRequired:
    'must be a resource mapping, such as mapping=NAME. Only root@pam can pass a device through by its address, with "qm set VMID --{key} ADDRESS"',
  invalidSecretName:
    'must be a name in capital letters, digits and underscores, such as WEB_ROOT, and not the password itself',
  invalidDownload:
    'must be STORAGE:import/NAME.qcow2 (or .raw, .vmdk), STORAGE:vztmpl/NAME.tar.zst or STORAGE:iso/NAME.iso',
  urlRequired: 'is required, except for a container template from the catalog, which takes no checksum',
  problemAtPath: '{problem} ({path})',
  firewallUnsupported: 'The aggregator does not support firewall changes. Make them in Proxmox.',
  conflictingField: 'conflicts with the value specified outside the payload',
  nodeRequired: 'a node is required for a new guest',
  unknownField: 'unknown field',
  invalidValue: 'invalid value',
  invalidName: 'must contain only letters, digits, dots, hyphens and underscores',
  invalidGuestName: 'must be a DNS name with only letters, digits, hyphens and dots, such as db-2',
  notOneLine: 'must be a single line without control characters',
  invalidVolumeId: 'expected a volume ID in the form storage:path',
  invalidDeviceKey: 'expected a device such as scsi0',
  invalidPublicKey: 'expected a public key such as "ssh-ed25519 AAAA… name"',
  invalidMachine: 'must be pc, q35, or a version such as pc-q35-9.2',
  invalidAddress: 'must be an IP address',
  invalidImport:
    'must be a .qcow2, .raw or .vmdk file on a storage with the content type Import, such as local:import/debian-13.qcow2',
  invalidIdentity: 'must be uid=…, uuid=…, mac=…, name=… or any',
  unmanagedWithSettings: 'cannot have other settings if its state is unmanaged',
  sectionMisplaced:
    'HA groups and rules, and then pools and downloads, need the operation ensure, and must follow the guests',
  invalidTag: 'must contain only letters, digits and the characters _ + . -',
  invalidSnapshotName: 'must be a valid snapshot name',
  onlyForDeletion: 'is allowed only for the deletion of a guest',
  targetOnlyForReplica: 'is required for removing or repairing a replication job, and not allowed otherwise',
  snapshotOnlyForRollback: 'is required for a rollback and not allowed for other actions',
  invalidUpid: 'must be a Proxmox task ID (UPID)',
  invalidKeyId: 'must be a valid key ID',
  invalidActor: 'must contain only ASCII letters, digits, spaces and the characters . - _ @ +',
  invalidActorStartOrEnd: 'must start and end with a letter or digit',
  rolesOrPermissions: 'roles or permissions is required',
  duplicatePermission: 'must not list a permission twice',
  viewPermissionMissing:
    'This key lacks the `view` permission, which all other permissions require. Create a new key that includes `view`.',
  duplicateCluster: 'must not list a cluster twice',
  noSettings: 'must include at least one setting',
});
