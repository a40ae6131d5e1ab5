import { longTimeoutMs } from '../../client/apiCaller.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../contract/intent/jobChange.ts';
import { retentionLoss, retentionRows } from '../../ui/text/retentionText.ts';
import { retentionViewMessages } from '../../ui/text/retentionViewMessages.ts';
import { printNotes } from '../commandLine.ts';
import { confirm } from '../confirm.ts';
import { exitCodes } from '../exitCodes.ts';
import type { ServerConnection } from '../serverConnection.ts';
import { finishRequest, printExecution, printRequest } from './approvalCommands.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { finishesAtOnce } from './selfApproval.ts';
import { tableLines } from './table.ts';

/** Requests the changes of backup jobs that need approval. */

/** Shows a preview, and creates its request. Unless it is finished at once, the exit code says that nothing has changed. */
export async function requestJobChange(
  server: ServerConnection,
  cluster: string,
  input: JobChange,
  preview: RetentionPreview,
  options: CommonOptions & { readonly reason?: string },
): Promise<number> {
  const change = { ...input, retention: preview.retention ?? undefined };
  const body = { cluster, change, reason: options.reason };
  const create = () => server.call(intentRoutes.createRetentionRequest, { body, timeoutMs: longTimeoutMs });
  const isBlocked = preview.blocker !== null || options.asRoot;
  if (!isBlocked && (await finishesAtOnce(server, cluster, options)))
    return printExecution(options, await finishRequest(server, await create(), options));
  printNotes(...describePreview(preview), ...(options.asRoot ? [messages.noRootRetention()] : []));
  if (isBlocked) return exitCodes.blocked;
  await confirm({ kind: 'modal', title: messages.requestInstead(), detail: '', button: '' }, options);
  printRequest(options, await create());
  return exitCodes.incomplete;
}

/** Returns the lines that say what a change will do. */
export function describePreview(preview: RetentionPreview): string[] {
  return [
    ...tableLines(messages.retentionColumns(), retentionRows(preview), null),
    ...preview.notes,
    ...(preview.needs_approval ? [retentionLoss(preview), retentionViewMessages.needsApproval()] : []),
    ...(preview.blocker === null ? [] : [preview.blocker.message]),
  ];
}
