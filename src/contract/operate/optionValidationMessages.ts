import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors for the options of an operation. */
export const optionValidationMessages = defineMessages('optionValidation', {
  invalidService: 'Name an OSD, such as osd.3, or one of these services: {services}.',
  invalidSingleLineText: 'Enter a single line of 1 to 100 printable characters.',
  duplicateNode: 'must not list a node twice',
  duplicateResource: 'must not list a resource twice',
  invalidResourceId: 'must be an HA resource ID such as vm:101',
  tooFewResources: 'must list at least two resources',
  invalidSectionName: 'must start with a letter and contain only letters, digits, hyphens and underscores',
  noSettings: 'must include at least one setting to change',
});

/** Validation errors and results of downloads. */
export const downloadMessages = defineMessages('download', {
  invalidUrl: 'Enter a URL that starts with https:// or http:// and has no spaces.',
  invalidIsoName:
    'Use letters, digits, periods, hyphens and underscores, and end the name with .iso or .img.',
  invalidTemplateName:
    'Use letters, digits, periods, hyphens and underscores, and end the name with .tar.gz, .tar.xz or .tar.zst.',
  invalidChecksum: 'Enter an MD5, SHA-1 or SHA-2 checksum in hexadecimal.',
  checksumWithoutUrl: 'Proxmox verifies templates from its catalog itself. Remove the checksum.',
  storageUnsuitable:
    '{node} has no available storage {storage} with the content type {content}. Choose another storage.',
  fileExists: '{volume} already exists. Choose another file name or storage.',
  inProgress: '{node} is already downloading {filename}. Wait for that task to end.',
  plainTarUnsupported:
    '{node} runs Proxmox VE 8, which does not accept an uncompressed .tar template. Use a compressed one.',
  urlNotStored: 'The run was interrupted, and download links are not stored. Start the download again.',
  downloaded: 'Downloaded {filename} to {storage}.',
});

/** Validation errors of restores. Each follows the name of the invalid field. */
export const restoreValidationMessages = defineMessages('restoreValidation', {
  invalidBackup: 'must be the volume ID of a backup, such as pbs:backup/vm/100/2026-01-31T02:00:00Z',
  invalidStorage: 'must be the name of a storage',
  backupOnlyForRestore: 'is required for a restore and not allowed for other actions',
  storageOnlyForRestore: 'is allowed only for a restore',
});

/** Explanations of the cluster and guest states that block an operation. */
export const preconditionMessages = defineMessages('precondition', {
  unidentifiedGuest: 'The guest',
  noQuorum: 'The cluster has no quorum. Restore quorum first.',
  nodeOffline:
    '{guest} is on {node}, which is offline. Try again when the node is back online or HA has recovered the guest.',
  haDisarmed: 'HA is {state} and will not act on requests. Arm HA first.',
  haDisarmedInMode: 'HA is {state} ({mode}) and will not act on requests. Arm HA first.',
  haError:
    '{guest} is in the HA error state. Fix the cause, then run Recover or ask an administrator to do so.',
  guestLocked:
    '{guest} is locked ({lock}). Wait for the lock to be released, or unlock the guest in Proxmox.',
});

/** Validation errors of uploads. */
export const uploadValidationMessages = defineMessages('uploadValidation', {
  invalidName:
    'Use a name of up to 200 letters, digits, periods, hyphens and underscores that ends with .iso, .img, .tar.gz, .tar.xz, .tar.zst, .qcow2, .raw, .vmdk or .ova.',
  empty: 'The file is empty. Choose another file.',
});
