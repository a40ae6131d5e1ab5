import { defineMessages } from '../../../base/messageCatalog.ts';

/** The refusals of starting a guest, and of disturbing other work. */
export const guardMessages = defineMessages('guard', {
  running: '{guest} is running on {cluster}. Shut it down first.',
  haStarts:
    'HA is going to start {guest} on {cluster}, which needs quorum. If the start fails, remove that guest from HA first.',
  isolated: 'The node of {guest} has left {cluster}, but is still running. Power that node off first.',
  secondCopy: 'This guest has two copies since a recovery, and only one may run.',
  otherCluster: 'another cluster',
  copyUnreadable:
    '{guest} on {cluster} could not be read. Check that the API token has VM.Audit on it, and try again.',
  replacementOffline:
    '{guest} on {cluster} cannot be reached, and may still run. Shut it down when it responds. If it stays off, start this guest in Proxmox.',
  replacementStartsAtBoot: '{guest} on {cluster} has Start at boot. Turn that off first.',
  sourceLostMeanwhile:
    'The original of this guest can no longer be checked. Repeat the recovery, and confirm that it is off.',
  otherNodeUpdating:
    'A rolling update started by {actor} is in progress on {node}, so two nodes could be down at once.',
  pauseUpdate: 'Pause or cancel the rolling update first.',
  snapshotNeeded: 'Snapshot {snapshot} is required by rollback request {id} from {requester}.',
  closeRequest: 'Execute or reject that request first.',
  awaitRollback: 'Wait for the rollback to finish.',
});
