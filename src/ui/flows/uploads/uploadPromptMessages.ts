import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the commands that upload an image or a template. */
export const uploadPromptMessages = defineMessages('uploadPrompt', {
  title: 'Upload ISO Image or Template',
  fileTypes: 'Images and templates',
  unsupportedFile:
    '{name} cannot be uploaded. Select an ISO image (.iso, .img), a container template (.tar.gz, .tar.xz, .tar.zst) or a disk image (.qcow2, .raw, .vmdk, .ova) with a name of up to 200 characters. Unpack a compressed image first.',
  notOnDisk:
    'This file is not on the machine that runs the extension. Copy it there, or use the browser console.',
  loading: 'Loading the storages',
  noClusters:
    'The file cannot be uploaded, because no cluster is connected. Add or check the connection in the Proxbox view.',
  selectCluster: 'Select the cluster to upload to',
  selectStorage: 'Select the storage for {filename}',
  selectOtherStorage: '{storage} cannot store {filename}. Select another storage.',
  noStorage:
    'No available storage has the content type {content}, which {filename} needs. Add it to a directory or network storage in Proxmox, under Datacenter > Storage.',
  localStorage: '{storage} on {node}',
  summary: '{filename} ({size}) will be uploaded to {storage} in {cluster}.',
  diskAsIso:
    'This is a qcow2 disk, but its name makes it an ISO image. To create VMs from it, give it a name that ends with .qcow2.',
  backupAsTemplate:
    'This looks like a backup, but will be stored as a container template. Proxmox cannot receive backups, so copy it into the dump folder of a storage instead.',
  upload: 'Upload',
  withChecksum: 'Upload with Checksum…',
  rename: 'Rename…',
  filename: 'Enter the name that the file will have on the storage.',
  checksum: 'Paste the MD5, SHA-1 or SHA-2 checksum. The file will be stored only if it matches.',
  uploading: 'Uploading {filename}',
  progress: '{sent} of {size} ({percent})',
  copying: '{node} is copying the file to the storage. This cannot be canceled.',
});
