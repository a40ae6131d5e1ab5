import { defineMessages } from '../../../../../base/messageCatalog.ts';
import { defineFindings, informs } from '../../../../../contract/operate/findingCatalog.ts';

/** Refusals and results of requests to delete volumes. */
export const volumeRequestMessages = defineFindings('volumeRequest', {
  target: 'deletion of volumes of storage {storage}',
  cannotExecute: 'Executing this request requires the storage_manager or approver role.',
  notPerformed: 'No volume was deleted.',
  alreadyRequested: 'Storage {storage} already has an open request. Execute or reject that request first.',
  cannotDelete: informs('Kept', '{volume}', '{volume} cannot be deleted. {reason}'),
  notListed: 'The storage does not list it. Check the volume ID and the node.',
  inUse: 'A guest uses it or may need it. Choose a volume that Free Space offers.',
  replaced: 'The volume or its guest has been replaced since the request. Create a new request.',
  privilegeMissing: 'The Proxmox token lacks the privilege {privilege}.',
  runAsRoot: 'Run "{command}" as root on {node}.',
  noneLeft: 'None of the requested volumes can be deleted now.',
  unchanged: 'The volumes are unchanged, and no guest uses them.',
  unchangedWithDoubt:
    'The volumes are unchanged. They include backups whose guest is not known to be deleted.',
  someBlocked: '{count} of the volumes cannot be deleted now. The execution will check each again.',
  someGone: '{count} of the volumes {count:is|are} already gone.',
  wasGone: 'It was already gone when the request was executed.',
  wereGone: '{count} {count:volume was|volumes were} already gone.',
  interrupted: 'The aggregator stopped before it reached this item.',
  earlierUnknown: 'The result for an earlier item is unknown.',
  stillListed: 'Proxmox reported success, but still lists it.',
  proxmoxError: 'Proxmox reported: {error}',
  deleted: '{deleted} of {count} {count:volume|volumes} deleted.',
  kept: '{volume} was kept. {reason}',
  unknown: 'It is unknown whether {volume} was deleted. Check it in Proxmox. {reason}',
  freed: 'The storage now uses {size} less.',
  freedLater:
    'No space is freed until a garbage collection runs on the backup server, at least a day from now.',
  notFreed: 'The storage does not report more free space yet.',
});

/** The texts that differ for the copies of a drill. */
export const copyRequestMessages = defineMessages('copyRequest', {
  target: 'deletion of the copies of {drill}',
  reason: 'Copies from a recovery drill',
  cannotExecute: 'Executing this request requires the approver role.',
  notPerformed: 'No copy was deleted.',
  notListed: 'It no longer exists.',
  replaced: 'It has been started, changed or replaced since the drill. Request its deletion separately.',
  notSearched: 'Not all guests could be checked for its disks. Request its deletion separately.',
  noneLeft: 'None of the copies can be deleted now.',
  unchanged: 'The copies are as the drill left them.',
  someBlocked: '{count} of the copies cannot be deleted now. The execution will check each again.',
  deleted: '{deleted} of {count} {count:copy|copies} deleted.',
});
