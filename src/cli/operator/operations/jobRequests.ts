import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../../contract/intent/jobChange.ts';
import { withPreview } from '../../../ui/changes/applyConfirmation.ts';
import { toPreview } from '../../../ui/preview/toPreview.ts';
import { ownerLabel, retentionLoss, retentionRows } from '../../../ui/text/retentionText.ts';
import { retentionViewMessages } from '../../../ui/text/retentionViewMessages.ts';
import { printNotes } from '../../commandLine.ts';
import { confirm, showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { finishRequest, printExecution, printRequest } from '../approvals/approvalCommands.ts';
import { finishesAtOnce } from '../approvals/selfApproval.ts';
import type { CommonOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { tableLines } from '../common/table.ts';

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
  const findings = showsPreviews() && !isBlocked ? preview.ranked_findings : undefined;
  if (findings === undefined)
    printNotes(...describePreview(preview), ...(options.asRoot ? [messages.noRootRetention()] : []));
  if (isBlocked) return exitCodes.blocked;
  await confirmRetention(messages.requestInstead(), preview, options);
  printRequest(options, await create());
  return exitCodes.incomplete;
}

/** Asks a question about a job's change. A terminal gets its preview, with each guest's counts in the details. */
export function confirmRetention(
  title: string,
  preview: RetentionPreview,
  options: CommonOptions,
): Promise<void> {
  const question = { kind: 'modal', title, detail: '', button: '' } as const;
  const { ranked_findings: findings } = preview;
  if (findings === undefined) return confirm(question, options);
  const notes = preview.guests.map((guest) =>
    retentionViewMessages.thinned({ guest: ownerLabel(guest), kept: guest.kept, removed: guest.removed }),
  );
  return confirm(withPreview(question, { preview: toPreview(findings, { notes }), button: '' }), options);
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
