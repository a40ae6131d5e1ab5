import { joinSentences } from '../../../base/text.ts';
import { declarationOf, isGuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import { replicationMessages as messages } from '../../../contract/operate/guest/replicationMessages.ts';
import type { OperationName } from '../../../contract/operate/operations.ts';
import { replicationCommand } from '../../../contract/operate/replicationCommands.ts';
import { orNull } from '../../../http/orNull.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { readJobs } from './guestJobs.ts';

/** Returns the sentences that name the command for `root`, if the operation is one on a replication job. */
export async function describeRootCommand(
  api: ClusterApi,
  operation: OperationName,
  { node, vmid }: { readonly node: string | null; readonly vmid: number | null },
  options: unknown,
): Promise<string | undefined> {
  const isReplication =
    isGuestOperation(operation) && declarationOf(operation).privileges.includes('VM.Replicate');
  if (!isReplication || node === null || vmid === null) return undefined;
  const jobs = (await orNull(readJobs(api, { node, vmid })))?.map((job) => ({ ...job, jobId: job.id }));
  const found = jobs && replicationCommand(operation, vmid, options ?? {}, jobs);
  if (found == null) return undefined;
  // The advice comes first, so that a truncated message never has the command without it.
  return joinSentences(
    messages.commandAvailable(),
    found.advice ?? null,
    messages.commandInstead({ command: found.command, node }),
  );
}
