import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from './clusterAccess.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';

/** Shows the log of the last run of a guest's replication job. */
export async function showReplicationLog(
  context: FlowContext,
  { id, target }: Extract<PageAction, { kind: 'replicationLog' }>,
): Promise<void> {
  const entry = context.model.entryOf(id);
  const vmid = context.model.guest(id)?.vmid;
  if (entry === undefined || vmid === undefined) throw new UserFacingError(messages.guestsNotFound());
  const { active, cluster, connection } = readAccessTo(context, entry);
  const { job, lines } = await active.intent.replicationLog(cluster, vmid, target).catch((error: unknown) => {
    throw new UserFacingError(formatIntentError(error, connection.name));
  });
  const content = lines.length === 0 ? messages.jobHasNotRun() : lines.join('\n');
  await context.host.showText({ kind: 'text', name: messages.replicationLogName({ job }), content });
}
