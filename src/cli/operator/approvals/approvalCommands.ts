import { systemClock } from '../../../base/clock.ts';
import { formatAge } from '../../../base/format.ts';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import {
  type ApprovalRequest,
  type ApprovalRequestInput,
  approvalRequestListSchema,
  approvalRequestSchema,
  isRejectReason,
} from '../../../contract/intent/approvalRequest.ts';
import { hasNamedSubject } from '../../../contract/intent/requestSubjects.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { keyIssuerNotes } from '../../../ui/approvals/keyIssuerNotes.ts';
import { approvalBlocker, lossDetails } from '../../../ui/approvals/requestConfirmations.ts';
import { isOpen } from '../../../ui/approvals/requestContent.ts';
import {
  approveReview,
  executeStoredReview,
  requestPreview,
  withComparison,
} from '../../../ui/approvals/requestReview.ts';
import { isUnchangedCopy } from '../../../ui/approvals/requestVerdict.ts';
import { volumeRows } from '../../../ui/approvals/requestVolumes.ts';
import { readOpenRequests, reviewCopies } from '../../../ui/approvals/testCopyCleanup.ts';
import { testCopyMessages } from '../../../ui/approvals/testCopyMessages.ts';
import { permissionFor, requestResultText } from '../../../ui/changes/approvalRequestStates.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { actionMessagesOf, dataLossWarning } from '../../../ui/changes/requestActions.ts';
import { requestGuestLabel } from '../../../ui/changes/requestGuestLabel.ts';
import { approvalCommandMessages } from '../../../ui/flows/approvals/approvalCommandMessages.ts';
import { approvalOf, targetOf } from '../../../ui/flows/approvals/requestExecution.ts';
import { retentionRows } from '../../../ui/text/retentionText.ts';
import { type RiskOptions, withAcceptRisk } from '../../acceptRisk.ts';
import { CommandError, printLines, printNotes, UnknownAnswerError } from '../../commandLine.ts';
import { confirm, showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { printPreview } from '../../terminalPreview.ts';
import { trackChange } from '../common/executeRun.ts';
import { type CommonOptions, defineCommand, parseId, withSelfApprove } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson } from '../common/output.ts';
import { tableLines } from '../common/table.ts';
import { finishesAtOnce } from './selfApproval.ts';

/** The commands that list, approve, reject and execute approval requests. */

export const approvalsCommand = defineCommand(
  (command) => command.argument('[ID]'),
  async (server, [id], options) => {
    if (id !== undefined) {
      const { request, details, blocker, comparison } = await review(server, id);
      const refusal = blocker === null ? [] : [blocker];
      if (isOpen(request) && printsForPerson(options)) {
        printPreview(process.stdout, requestPreview(withComparison(request, comparison), systemClock.now()));
        printLines(['']);
        printRequest(options, request, refusal);
      } else printRequest(options, request, isOpen(request) ? [...details, ...refusal] : []);
      return isOpen(request) && comparison.liveState === 'unknown' ? exitCodes.unknown : exitCodes.ok;
    }
    const requests = await readOpenRequests(server);
    printResult(options, toWire(approvalRequestListSchema, { requests }), () => requestTable(requests));
    if (requests.length === 0) printNotes(messages.noMatches());
    return exitCodes.ok;
  },
);

export const rejectCommand = defineCommand<{ readonly reason: string }>(
  (command) => command.argument('<ID>').requiredOption('--reason <TEXT>', messages.reasonOption()),
  async (server, [id = ''], options) => {
    if (!isRejectReason(options.reason)) throw new CommandError(messages.rejectReasonLength());
    printRequest(options, await server.rejectRequest(parseId(id), options.reason));
    return exitCodes.ok;
  },
);

export const approveCommand = defineCommand(
  (command) => withAcceptRisk(command).argument('<ID>').option('--confirm <VMID>', messages.confirmOption()),
  async (server, [id = ''], options) => {
    const request = await confirmDecision(server, id, 'approve', options);
    printRequest(options, await approve(server, request, options));
    return exitCodes.ok;
  },
);

export const executeCommand = defineCommand<{ readonly confirm?: string }>(
  (command) =>
    withSelfApprove(
      withAcceptRisk(command).argument('<ID>').option('--confirm <NAME>', messages.confirmOption()),
    ),
  async (server, [id = ''], options) => {
    const current = await server.approvalRequest(parseId(id));
    const isOwnPending = current.state === 'pending' && current.requested_by === (await server.me()).actor;
    // A script's --confirm has never approved a request.
    const isScripted = options.confirm !== undefined && options.selfApprove === undefined;
    if (isOwnPending && !isScripted && (await finishesAtOnce(server, current.cluster ?? '', options)))
      return printExecution(options, await resumeRequest(server, current, options));
    const request = await confirmDecision(server, id, 'execute', options);
    return printExecution(options, await execute(server, request));
  },
);

export const deleteTestCopiesCommand = defineCommand(
  (command) => command.argument('<ID>').option('--confirm <COUNT>', messages.confirmOption()),
  async (server, [id = ''], options) => {
    const member = await server.approvalRequest(parseId(id));
    if (member.action === 'delete_copies') {
      await confirmDecision(
        server,
        id,
        'execute',
        options,
        member.state === 'pending' ? 'approve' : 'execute',
      );
      return printExecution(options, await deleteCopy(server, member));
    }
    if (member.is_test_copy !== true) throw new CommandError(testCopyMessages.notACopy({ id }));
    const { requests, skipped, confirmation } = await reviewCopies(server, member);
    printNotes(...skipped);
    if (requests.length === 0) throw new CommandError(testCopyMessages.noneLeft());
    await confirm(confirmation, options, '--confirm');
    const results: ApprovalRequest[] = [];
    for (const request of requests) results.push(await deleteCopy(server, request));
    printResult(options, toWire(approvalRequestListSchema, { requests: results }), () =>
      requestTable(results),
    );
    if (results.some(({ outcome }) => outcome === 'unknown')) return exitCodes.unknown;
    const isComplete = skipped.length === 0 && results.every(({ state }) => state === 'succeeded');
    return isComplete ? exitCodes.ok : exitCodes.incomplete;
  },
);

/** Creates the request that replaces an operation. The exit code says that the change has not been made. */
export async function requestInstead(
  server: ServerConnection,
  input: ApprovalRequestInput,
  options: CommonOptions,
): Promise<number> {
  const preview = await server.previewRequest(input);
  if (await finishesAtOnce(server, preview.cluster ?? '', options))
    return printExecution(options, await finishRequest(server, await server.requestApproval(input), options));
  const detail = dataLossWarning(preview, systemClock.now());
  await confirm({ kind: 'modal', title: messages.requestInstead(), detail, button: '' }, options);
  printRequest(options, await server.requestApproval(input), [detail]);
  return exitCodes.incomplete;
}

/**
 * Shows the preview of a request that the command has just created, takes one confirmation, and approves and executes
 * it. This works for every action. Otherwise the request is withdrawn, unless a user at a terminal keeps it open.
 */
export async function finishRequest(
  server: ServerConnection,
  request: ApprovalRequest,
  options: CommonOptions,
): Promise<ApprovalRequest> {
  const { id } = request;
  const { selfApprove } = options;
  let isConfirmed = false;
  try {
    await confirmDecision(server, String(id), 'execute', { selfApprove }, 'approve');
    isConfirmed = true;
    return await approveAndExecute(server, request, options);
  } catch (error) {
    const isRefused = error instanceof CommandError || error instanceof ServerRejectionError;
    // The execution may have started.
    if (!isRefused || error instanceof UnknownAnswerError) throw error;
    if (!isConfirmed && selfApprove === undefined && (await asksToKeep(id, error.message))) return request;
    printNotes(
      await server.rejectRequest(id, approvalCommandMessages.withdrawn()).then(
        () => messages.requestWithdrawn({ id }),
        () => messages.requestLeftOpen({ id }),
      ),
    );
    throw error;
  }
}

/** Finishes an earlier request of the user with one confirmation. A refusal leaves it open. */
export async function resumeRequest(
  server: ServerConnection,
  request: ApprovalRequest,
  options: CommonOptions,
): Promise<ApprovalRequest> {
  const firstStep = request.state === 'pending' ? 'approve' : 'execute';
  await confirmDecision(server, String(request.id), 'execute', options, firstStep);
  return approveAndExecute(server, request, options);
}

function asksToKeep(id: number, reason: string): Promise<boolean> {
  return confirm({ kind: 'modal', title: reason, detail: messages.keepRequest({ id }), button: '' }, {}).then(
    () => true,
    () => false,
  );
}

async function approveAndExecute(
  server: ServerConnection,
  request: ApprovalRequest,
  options: RiskOptions = {},
): Promise<ApprovalRequest> {
  if (request.state === 'pending') await approve(server, request, options);
  return execute(server, request);
}

/** The typed confirmation follows the list of the missing checks, so it accepts those. */
function approve(
  server: ServerConnection,
  request: ApprovalRequest,
  { acceptRisk = [] }: RiskOptions,
): Promise<ApprovalRequest> {
  return server.approveRequest(
    request.id,
    approvalOf(request, [...new Set([...acceptRisk, 'unchecked' as const])]),
  );
}

/** Prints the result of an execution, and returns its exit code. */
export function printExecution(options: CommonOptions, result: ApprovalRequest): number {
  printRequest(options, result);
  return exitCodeOfRequest(result);
}

/** Returns the exit code for a request whose execution has ended. */
export function exitCodeOfRequest(result: ApprovalRequest): number {
  if (result.outcome === 'unknown') return exitCodes.unknown;
  return result.state === 'succeeded' ? exitCodes.ok : exitCodes.incomplete;
}

/** A refusal does not keep the other copies from being deleted. */
async function deleteCopy(server: ServerConnection, request: ApprovalRequest): Promise<ApprovalRequest> {
  try {
    const result = await approveAndExecute(server, request);
    if (result.outcome !== 'done') printNotes(requestResultText(result));
    return result;
  } catch (error) {
    if (!(error instanceof ServerRejectionError)) throw error;
    printNotes(
      testCopyMessages.notDeleted({ guest: formatGuestLabel(request), reason: server.explain(error) }),
    );
    return server.approvalRequest(request.id);
  }
}

function execute(server: ServerConnection, request: ApprovalRequest): Promise<ApprovalRequest> {
  return trackChange<ApprovalRequest>(server, {
    subject: `request ${request.id}`,
    async start() {
      await server.executeRequest(request.id, targetOf(request));
      return { ...request, state: 'executing' };
    },
    read: () => server.approvalRequest(request.id),
    progress: ({ state, executed_at }) =>
      state === 'executing' || (state === 'approved' && executed_at !== null)
        ? actionMessagesOf(request).progress({ guest: requestGuestLabel(request) })
        : null,
  });
}

/** Reads a request, and compares it with the live guest. */
async function review(server: ServerConnection, id: string) {
  const request = await server.approvalRequest(parseId(id));
  const comparison = await server.compareRequest(request.id);
  const nowMs = systemClock.now();
  const losses = lossDetails(withComparison(request, comparison), nowMs);
  return {
    request,
    comparison,
    losses,
    details: [
      ...(isUnchangedCopy(request, comparison) ? [testCopyMessages.bannerExplanation()] : []),
      dataLossWarning(request, nowMs),
      ...losses,
    ],
    blocker: approvalBlocker(request, comparison),
  };
}

/** These commands have no `--yes`, so that a mistyped ID cannot destroy another guest. */
async function confirmDecision(
  server: ServerConnection,
  id: string,
  decision: 'approve' | 'execute',
  options: CommonOptions,
  firstStep = decision,
): Promise<ApprovalRequest> {
  const { request, comparison, losses, details, blocker } = await review(server, id);
  const permission = permissionFor(request, firstStep);
  const refusal = (permission?.allowed === false ? permission.message : null) ?? blocker;
  if (refusal !== null) throw new CommandError(refusal);
  if (!showsPreviews()) {
    // The prompt for executing already includes the warning.
    printNotes(...volumeTable(request), ...(decision === 'approve' ? details : losses));
    if (decision !== firstStep) printNotes(...keyIssuerNotes(request));
  }
  const confirmation = (decision === 'approve' ? approveReview : executeStoredReview)(
    request,
    comparison,
    systemClock.now(),
  );
  const names = options.selfApprove;
  const name =
    names?.find((each) => confirmation.kind === 'typed' && each === confirmation.expected) ?? names?.[0];
  await confirm(confirmation, name === undefined ? options : { confirm: name }, '--confirm');
  return request;
}

/** Prints a request with its state, followed by `details`. */
export function printRequest(
  options: CommonOptions,
  request: ApprovalRequest,
  details: readonly string[] = [],
): void {
  printResult(options, toWire(approvalRequestSchema, request), () => [
    ...requestTable([request]),
    '',
    ...volumeTable(request),
    requestResultText(request),
    ...keyIssuerNotes(request),
    ...(request.state === 'approved' && request.expires_at !== null
      ? [
          messages.executeWithin({
            duration: formatAge(Math.max(0, request.expires_at * 1000 - systemClock.now())),
          }),
        ]
      : []),
    ...details,
  ]);
}

function requestTable(requests: readonly ApprovalRequest[]): string[] {
  return tableLines(
    requests.some(({ action }) => hasNamedSubject(action))
      ? messages.storageRequestColumns()
      : messages.requestColumns(),
    requests.map((request) => {
      const { id, state, action, cluster, requested_by, reason } = request;
      const subject =
        request.volumes === undefined
          ? formatGuestLabel(request.confirmation ?? request)
          : `${request.name}@${request.node}`;
      return [id, state, action, cluster, subject, requested_by, reason];
    }),
  );
}

function volumeTable(request: ApprovalRequest): string[] {
  if (request.retention !== undefined)
    return [...tableLines(messages.retentionColumns(), retentionRows(request.retention), null), ''];
  const rows = volumeRows(request, systemClock.now());
  const columns =
    request.action === 'delete_copies' ? messages.requestCopyColumns() : messages.requestVolumeColumns();
  return rows.length === 0 ? [] : [...tableLines(columns, rows, null), ''];
}
