import { defineMessages } from '../../base/messageCatalog.ts';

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
  urlNotStored: 'The run was interrupted, and download links are not stored. Start the download again.',
  downloaded: 'Downloaded {filename} to {storage}.',
});
