import type { SideEffect } from '../../../contract/intent/approvalRequest.ts';
import type { Consequence } from '../../../contract/operate/consequences.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { Previewer } from '../consequences/proposal.ts';
import type { ActionSubject, GuardedAction } from './actions/guardedAction.ts';
import type { LiveGuest } from './guestSnapshot.ts';

/** Lists an action's own effects, followed by its consequences for the cluster; `null` if nothing could be read. */
export async function readSideEffects(
  action: GuardedAction,
  subject: ActionSubject,
  live: LiveGuest,
  cluster: IntentCluster,
  preview: Previewer,
): Promise<SideEffect[] | null> {
  const predicted = await action.predict(subject, live, cluster);
  if (predicted === null) return null;
  const { consequences } = await preview(cluster, predicted.proposal);
  if (predicted.effects.length === 0 && consequences.some(({ topic }) => topic === 'unknown')) return null;
  return [...predicted.effects, ...consequences.map(toSideEffect)];
}

function toSideEffect({ topic, code, job, message }: Consequence): SideEffect {
  if (job === undefined) return { subject: 'state', id: code, message };
  return { subject: topic === 'backup' ? 'backup_job' : 'replication', id: job, message };
}
