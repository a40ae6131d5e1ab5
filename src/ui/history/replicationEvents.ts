import {
  failoverPrefix,
  replicationPrefix,
  replicationSchedulePrefix,
} from '../../contract/model/fleetEvent.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView, unrecognizedState } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { recordedStateMessages as messages } from './recordedStateMessages.ts';

/** Maps the recorded states of replication jobs and failovers to display states. */

/** Returns whether a timeline subject is a replication job or a failover. */
export function isReplicationSubject(subject: string): boolean {
  return [replicationPrefix, replicationSchedulePrefix, failoverPrefix].some((prefix) =>
    subject.startsWith(prefix),
  );
}

/** Returns the display state. `failedNode` is the node that a failover has left. */
export function recordedReplicationState(
  subject: string,
  state: string,
  failedNode: string | null,
): StateView {
  if (subject.startsWith(replicationSchedulePrefix))
    return stateView(messages.jobScheduled.message({ schedule: nameText(state) }), 'ok', 'sync', '');
  const node = nameText(failedNode ?? '');
  switch (state) {
    case 'enabled':
      return stateView(messages.jobEnabled, 'ok', 'sync', '');
    case 'disabled':
      return stateView(messages.jobDisabled, 'off', 'sync-ignored', '');
    case 'removed':
      return stateView(messages.jobRemoved, 'off', 'remove', '');
    case 'onReplica':
      return stateView(messages.onReplica.message({ node }), 'warn', 'history', '');
    case 'overwritten':
      return stateView(messages.newerDataOverwritten.message({ node }), 'warn', 'warning', '');
    case 'abandoned':
      return stateView(messages.newerDataAbandoned.message({ node }), 'off', 'remove', '');
    default:
      return unrecognizedState(state);
  }
}
