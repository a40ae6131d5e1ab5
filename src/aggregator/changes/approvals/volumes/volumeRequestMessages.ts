import { defineMessages } from '../../../../base/messageCatalog.ts';

/** Refusals and results of requests to delete volumes. */
export const volumeRequestMessages = defineMessages('volumeRequest', {
  target: 'deletion of volumes of storage {storage}',
  cannotExecute: 'Executing this request requires the storage_manager or approver role.',
  nothingDeleted: 'No volume was deleted.',
  alreadyRequested: 'Storage {storage} already has an open request. Execute or reject that request first.',
  cannotDelete: '{volume} cannot be deleted. {reason}',
  notListed: 'The storage does not list it.',
  inUse: 'A guest uses it or may need it.',
  replaced: 'The volume or its guest has been replaced since the request.',
  privilegeMissing: 'The Proxmox token lacks the privilege {privilege}.',
  runAsRoot: 'Run "{command}" as root on {node}.',
  noneLeft: 'None of the requested volumes can be deleted now.',
  unchanged: 'The volumes are unchanged, and no guest uses them.',
  someBlocked: '{count} of the volumes cannot be deleted now. The execution will check each again.',
  interrupted: 'The aggregator stopped before it reached this volume.',
  earlierUnknown: 'The result for an earlier volume is unknown.',
  stillListed: 'Proxmox reported success, but still lists the volume.',
  proxmoxError: 'Proxmox reported: {error}',
  deleted: '{deleted} of {count} {count:volume|volumes} deleted.',
  kept: '{volume} was kept. {reason}',
  unknown: 'It is unknown whether {volume} was deleted. Check the storage in Proxmox. {reason}',
  freed: 'The storage now uses {size} less.',
  notFreed: 'The storage does not report more free space yet.',
});
