import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Refusals and results of uploads. */
export const uploadMessages = defineMessages('upload', {
  noStorage:
    'No node has an available storage {storage} with the content type {content}. Choose another storage, or add that content type in Proxmox.',
  nodeRequired: '{storage} is a separate storage on each of {nodes}. Specify the node.',
  privilegeMissing:
    'The Proxmox token lacks {privilege} on {path}. Grant that privilege, and upload the file again.',
  receiverUnknown:
    'The space for the upload cannot be checked, because Proxmox did not report which node will receive it. Try again later.',
  storageSpaceUnknown: '{node} did not report the free space of {storage}. Check that the storage is online.',
  systemSpaceUnknown: '{node} did not report the free space of its system disk. Try again later.',
  storageFull:
    '{storage} has {free} free, but the upload needs {needed}. Free some space, or choose another storage.',
  systemDiskFull:
    'The system disk of {node} has {free} free, but the upload needs {needed} there, including any temporary copy in /var/tmp and a reserve. Free some space, or let the node download the file from a URL.',
  inProgress: '{volume} is already being uploaded. Wait for that upload to end, or choose another name.',
  tooMany: '{count} uploads are in progress. Wait for one of them to end.',
  notFound:
    'This aggregator does not know the upload. It may have restarted, or a load balancer may lack sticky sessions. Check the storage, and upload the file again if it is missing.',
  invalidPart: 'The part must not be empty, start after byte {received}, or end after byte {size}.',
  proxmoxFailed: 'The file was not uploaded, because a request to Proxmox failed: {reason}',
  internalError: "The upload ended with an internal error. Check the storage and the aggregator's log.",
  stalled:
    'The upload was stopped, because no data was transferred for {duration}. Check the connection, and try again.',
  accessEnded:
    'The upload was stopped, because its key or session is no longer valid. Sign in, and try again.',
  aggregatorStopped: 'The aggregator stopped during the upload. Upload the file again.',
  canceled: 'The upload was canceled. No file was stored.',
  checksumMismatch:
    'The file was not stored, because its checksum is {actual} instead of {expected}. Check the checksum, or download the file again.',
  copyFailed: 'Proxmox did not store {volume}: {reason}',
  refused:
    'Proxmox refused {volume}. Check {node} for a leftover file /var/tmp/pveupload-*. Its message was: {reason}',
  unconfirmed:
    'It is unknown whether {volume} was stored completely. Check the tasks of {node} before you use it.',
  uploaded: 'Uploaded {volume} to {node}. Its SHA-256 checksum is {sha256}.',
  verified: 'Uploaded {volume} to {node}. Its checksum matches.',
});
