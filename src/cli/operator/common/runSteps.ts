import { systemClock } from '../../../base/clock.ts';
import { isUnsupportedRoute, longTimeoutMs } from '../../../client/apiCaller.ts';
import { mayHaveConsequences } from '../../../contract/operate/consequences.ts';
import { isGuestOperation } from '../../../contract/operate/guest/guestOperations.ts';
import {
  type OperationStep,
  operationRoutes,
  type RootCommand,
  type StepCheck,
  toWireStep,
} from '../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { accepting, type RiskKind, riskNotAccepted } from '../../../contract/operate/risks.ts';
import { isWarning, previewLines } from '../../../ui/operations/consequenceText.ts';
import { rootCommandLines, rootCommandReview } from '../../../ui/operations/rootCommandText.ts';
import {
  acceptingShownRisks,
  areRanked,
  checkAllSteps,
  stepFindings,
} from '../../../ui/operations/stepChecks.ts';
import { consequenceFindings } from '../../../ui/preview/releasedFindings.ts';
import { toPreview } from '../../../ui/preview/toPreview.ts';
import { reportOpenRisks } from '../../acceptRisk.ts';
import { CommandError, printNotes } from '../../commandLine.ts';
import { isInteractive, showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { printPreview } from '../../terminalPreview.ts';
import { executeRun } from './executeRun.ts';
import type { CommonOptions } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printResult } from './output.ts';
import { isUnsafeStop, readStepNotes, warningsOf } from './releasedNotes.ts';

/** The steps that the command of an operation would run. */
export interface StepPlan {
  readonly cluster: string;
  readonly steps: readonly OperationStep[];
  readonly concurrency?: number;
  /** What the steps will do, beyond their predicted consequences. */
  readonly notes?: readonly string[];
  /** The space that the steps will need. Unlike `notes`, it does not replace the server's notes in a dry run. */
  readonly estimate?: readonly string[];
  /** Whether `confirm` shows a preview on a terminal, which replaces the warnings and `notes`. */
  readonly hasPreview?: boolean;
  /** The risks that an option of the command accepts, besides `--accept-risk`. */
  readonly acceptedRisks?: readonly RiskKind[];
  /** Resolves to an exit code if the command ends without a run. `checks` is `null` if they failed. @throws CommandError */
  confirm(checks: readonly StepCheck[] | null): Promise<number | null>;
}

/** Checks, or confirms and runs, the steps of any operation. Returns the exit code. */
export async function runSteps(
  server: ServerConnection,
  planned: StepPlan,
  given: CommonOptions,
): Promise<number> {
  const named = [...(given.acceptRisk ?? []), ...(planned.acceptedRisks ?? [])];
  const plan = { ...planned, steps: planned.steps.map((step) => accepting(step, named)) };
  const { cluster, steps, concurrency, notes = [], estimate = [] } = plan;
  if (given.asRoot) return printRootCommand(server, plan, given);
  if (given.dryRun) return dryRun(server, plan, given);
  // The run checks each step again, so a failed check must not prevent it.
  const checks = steps.every(({ operation }) => operations[operation].isImmediate)
    ? []
    : await checkAllSteps(server, cluster, steps).catch(() => null);
  const refused = (checks ?? []).filter(({ reason }) => reason === riskNotAccepted);
  // A person who answers the confirmation has read that a check is missing.
  const confirmed: RiskKind[] = given.yes === undefined && isInteractive() ? ['unchecked'] : [];
  if (reportOpenRisks(stepFindings(refused), [...named, ...confirmed])) return exitCodes.blocked;
  if (plan.hasPreview !== true || !showsPreviews())
    printNotes(
      ...new Set([
        ...warningsOf(steps, checks ?? []),
        ...notes,
        ...refused.flatMap((check) => check.notes ?? []),
      ]),
    );
  printNotes(...estimate);
  return (
    (await plan.confirm(checks)) ??
    executeRun(server, given, (runUuid) =>
      server.operate(cluster, { runUuid, steps: acceptingShownRisks(steps, checks ?? []), concurrency }),
    )
  );
}

/** Requests the command for `root` that replaces steps. @throws CommandError */
export function fetchRootCommand(
  { call, origin }: ServerConnection,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<RootCommand> {
  const request = { body: { cluster, steps: steps.map(toWireStep) }, timeoutMs: longTimeoutMs };
  return call(operationRoutes.rootCommand, request).catch((error: unknown) => {
    throw isUnsupportedRoute(error) ? new CommandError(messages.asRootUnsupported({ origin })) : error;
  });
}

/** Standard output gets only the command. */
async function printRootCommand(
  server: ServerConnection,
  { cluster, steps, notes = [], estimate = [] }: StepPlan,
  given: CommonOptions,
): Promise<number> {
  const reply = await fetchRootCommand(server, cluster, steps);
  const { command, node, results, unchecked } = reply;
  if (command !== null) reply.notes = [...new Set([...notes, ...estimate, ...reply.notes])];
  if (!given.json) {
    const { preview, remarks } =
      command !== null && showsPreviews()
        ? rootCommandReview(reply, steps, systemClock.now())
        : { remarks: rootCommandLines(reply, steps) };
    if (preview !== undefined) printPreview(process.stderr, preview, true);
    printNotes(...remarks, ...(node === null ? [] : [messages.runAsRoot({ node })]));
  }
  printResult(given, reply, () => (command === null ? [] : [command]));
  if (results.some(({ verdict }) => verdict === 'refused' || verdict === 'unknown')) return exitCodes.blocked;
  return unchecked.length === 0 ? exitCodes.ok : exitCodes.unknown;
}

/** Prints the refusals and the consequences of steps. Unlike a real run, it fails if the server offers no preview. */
async function dryRun(server: ServerConnection, plan: StepPlan, given: CommonOptions): Promise<number> {
  const { cluster, steps, estimate } = plan;
  const review = steps.some((step) => isGuestOperation(step.operation) || mayHaveConsequences(step))
    ? await server.reviewSteps(cluster, steps)
    : { preview: { consequences: [], ha: [] } };
  const preview = review.preview ?? (await server.previewSteps(cluster, steps));
  const checks = review.results ?? (await checkAllSteps(server, cluster, steps));
  const refusals = checks
    .filter(({ verdict }) => verdict === 'refused' || verdict === 'unknown')
    .map(({ verdict, message }) => message ?? verdict);
  const skipped = checks.flatMap(({ verdict, message }) => (verdict === 'skipped' ? (message ?? []) : []));
  const notes = plan.notes
    ? [...plan.notes, ...skipped, ...refusals]
    : await readStepNotes(server, cluster, steps, checks);
  const warnings = warningsOf(steps, checks);
  // A backup's warnings go to standard error, and leave the exit code alone.
  const isBackup = steps.every(({ operation }) => operation === 'backup');
  const isPreviewed = process.stdout.isTTY && !given.json && refusals.length === 0 && areRanked(checks);
  if (isBackup && !isPreviewed) printNotes(...warnings);
  const risks = isBackup ? [] : warnings;
  const lines = [
    ...risks,
    ...(notes ?? refusals),
    ...(estimate ?? []),
    ...previewLines(preview, Number.POSITIVE_INFINITY),
  ];
  const result = {
    ...preview,
    refusals,
    ...(notes && { notes }),
    ...(warnings.length > 0 && { warnings }),
    ...(estimate && { estimate }),
  };
  if (isPreviewed) {
    const findings = [...stepFindings(checks), ...consequenceFindings(preview)];
    const details = [...(plan.notes ?? []), ...(estimate ?? [])];
    printPreview(
      process.stdout,
      // A dry run has no title that names its guests.
      toPreview(findings, { vmids: [], notes: details, nowMs: systemClock.now() }),
      true,
    );
  } else
    printResult(given, result, () =>
      lines.length === 0 ? [plan.notes ? messages.checksPassed() : messages.noConsequences()] : lines,
    );
  const isBlocked =
    (given.acceptRisk === undefined && isUnsafeStop(checks)) ||
    refusals.length > 0 ||
    preview.consequences.some(isWarning);
  return isBlocked ? exitCodes.blocked : exitCodes.ok;
}
