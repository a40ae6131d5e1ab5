import { Option } from 'commander';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import { documentToDiffs } from '../../../contract/intent/intentDocument.ts';
import {
  type ClassifiedFinding,
  type PlanReply,
  type PlanVerdict,
  planReplySchema,
} from '../../../contract/intent/plan.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { applyConfirmation, planFindings } from '../../../ui/changes/applyConfirmation.ts';
import { requestResultText } from '../../../ui/changes/approvalRequestStates.ts';
import { countChanges, countVerdicts, hasOnlyRemainingDrift } from '../../../ui/changes/planText.ts';
import { type IntentDiagnostic, parseIntent } from '../../../ui/documents/parseIntent.ts';
import { neededSecrets, withSecretValues } from '../../../ui/plans/documentSecrets.ts';
import { planDiagnostics, planWarnings } from '../../../ui/plans/planDiagnostics.ts';
import { isWarningFinding, toPreview } from '../../../ui/preview/toPreview.ts';
import { reportOpenRisks, withAcceptRisk } from '../../acceptRisk.ts';
import { serverConnectionMessages } from '../../cliMessages.ts';
import { CommandError, printLines, printNotes, UnknownAnswerError } from '../../commandLine.ts';
import { confirm, showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { printPreview } from '../../terminalPreview.ts';
import { finishesAtOnce } from '../approvals/selfApproval.ts';
import { executeRun } from '../common/executeRun.ts';
import { type CommonOptions, defineCommand, withSelfApprove, withYes } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, printsForPerson } from '../common/output.ts';
import {
  comparedVerdicts,
  formatDiagnostic,
  isBlocked,
  type PlanReport,
  planLines,
  planMarkdown,
} from './planReport.ts';
import { readDocument } from './readDocument.ts';
import { readGuestSecrets } from './readGuestSecrets.ts';

/** The commands that plan and apply an intent document. */

interface PlanOptions {
  readonly readOnly?: true;
  readonly failOnWarning?: true;
  readonly failOnAdvice?: true;
}

const failOnAdviceOption = (): Option =>
  new Option('--fail-on-advice', messages.failOnAdviceOption()).implies({ failOnWarning: true });

export const planCommand = defineCommand<PlanOptions & { readonly markdown?: true }>(
  (command) =>
    command
      .argument('<FILE>', messages.fileArgument())
      .option('--read-only', messages.readOnlyOption())
      .option('--fail-on-warning', messages.failOnWarningOption())
      .addOption(failOnAdviceOption())
      .addOption(new Option('--markdown', messages.markdownOption()).conflicts('json')),
  async (server, [file = ''], options) => {
    const report = await planFile(server, file, options);
    if (options.markdown) printLines(planMarkdown(report));
    else printPlan(options, report);
    const differs =
      report.code === exitCodes.ok &&
      report.plan !== null &&
      comparedVerdicts(report.plan).some(hasOnlyRemainingDrift);
    return differs ? exitCodes.changes : report.code;
  },
);

export const applyCommand = defineCommand<Omit<PlanOptions, 'readOnly'>>(
  (command) =>
    withSelfApprove(withAcceptRisk(withYes(command)))
      .option('--fail-on-warning', messages.failOnWarningOption())
      .addOption(failOnAdviceOption())
      .argument('<FILE>', messages.fileArgument()),
  async (server, [file = ''], options) => {
    const report = await planFile(server, file, options, true);
    const isApplicable = report.code === exitCodes.changes || report.code === exitCodes.ok;
    const isAtOnce =
      report.plan !== null &&
      isApplicable &&
      report.plan.verdicts.some(deletesGuest) &&
      (await finishesAtOnce(server, report.cluster, options));
    if (report.plan === null || (report.code !== exitCodes.changes && !isAtOnce)) {
      printPlan(options, report);
      return report.code;
    }
    const { plan, cluster } = report;
    const planHash = plan.plan_hash;
    if (planHash === null)
      throw new CommandError(serverConnectionMessages.invalidReply({ server: server.origin }));
    printNotes(...planLines(plan, report.diffs));
    const { acceptRisk: acceptedRisks } = options;
    const applied = planFindings(plan.verdicts.filter(({ op }) => op !== 'delete'));
    if (reportOpenRisks(applied, acceptedRisks)) return exitCodes.blocked;
    const diffs = withSecretValues(report.diffs, await readGuestSecrets(neededSecrets(plan, report.diffs)));
    const counts = countVerdicts(plan.verdicts);
    // Deletions only become requests here, and each of those has its own confirmation.
    if (!isAtOnce || counts.delete < countChanges(counts))
      await confirm(applyConfirmation(plan, cluster, null, null), options);
    const ended: { run?: IntentRun } = {};
    const code = await executeRun(
      server,
      options,
      (runUuid) => server.apply(cluster, { runUuid, diffs, planHash, acceptedRisks }),
      {
        onEnd(run) {
          ended.run = run;
        },
      },
    );
    return isAtOnce && code === exitCodes.ok && ended.run
      ? finishDeletions(server, ended.run, options)
      : code;
  },
);

/** A deletion that already has a request is no change for the plan, but its guest still exists. */
function deletesGuest({ op, no_change, findings }: PlanVerdict): boolean {
  return (
    op === 'delete' && (!no_change || findings.some(({ code }) => code === 'deletion_already_requested'))
  );
}

/** Finishes the requests of a run one by one. If one fails, the rest stay open. Standard output has only the run. */
async function finishDeletions(
  server: ServerConnection,
  { run_uuid: runUuid, results }: IntentRun,
  options: CommonOptions,
): Promise<number> {
  const { exitCodeOfRequest, finishRequest, resumeRequest } = await import(
    '../approvals/approvalCommands.ts'
  );
  const ids = results.flatMap((item) => item.deletion_request_id ?? []);
  const remaining = [...ids];
  try {
    for (const id of ids) {
      remaining.shift();
      const request = await server.approvalRequest(id);
      let result = request;
      if (request.run_uuid === runUuid) result = await finishRequest(server, request, options);
      // An interrupted command leaves its request behind. Another person's is neither approved nor withdrawn.
      else if (request.requested_by === (await server.me()).actor)
        result = await resumeRequest(server, request, {
          selfApprove: options.selfApprove,
          acceptRisk: options.acceptRisk,
        });
      printNotes(requestResultText(result));
      if (exitCodeOfRequest(result) !== exitCodes.ok) return exitCodeOfRequest(result);
    }
    return exitCodes.ok;
  } catch (error) {
    if (error instanceof UnknownAnswerError) throw error;
    if (!(error instanceof CommandError || error instanceof ServerRejectionError)) throw error;
    // The run has been applied, so the command is incomplete rather than failed.
    printNotes(error.message);
    return exitCodes.incomplete;
  } finally {
    printNotes(...remaining.map((id) => messages.requestLeftOpen({ id })));
  }
}

/** Validates and plans a document, and prints its problems. */
async function planFile(
  server: ServerConnection,
  file: string,
  { readOnly, failOnWarning, failOnAdvice }: PlanOptions,
  isApplied = false,
) {
  const text = readDocument(file);
  const { document, findings, source } = parseIntent(text, /\.json$/i.test(file) ? 'json' : 'yaml');
  const report = (others: readonly IntentDiagnostic[]) => {
    const problems = [...findings, ...others].map((finding) => formatDiagnostic(file, text, finding));
    printNotes(...problems);
    return { file, problems };
  };
  if (document === null) return { ...report([]), plan: null, code: exitCodes.failed };
  const { cluster } = document;
  const diffs = documentToDiffs(document);
  try {
    const plan = await server.plan(cluster, diffs, readOnly);
    const explain = (finding: ClassifiedFinding) =>
      failOnAdvice && finding.exemption === 'advice' ? null : exemptionText(finding);
    // On a terminal, the preview of a deletion says whether it waits for an approval.
    const diagnostics = planDiagnostics({ plan, ...document }, source, failOnWarning && explain).filter(
      ({ code }) => !(showsPreviews() && code === 'delete_routed_to_deletion_request' && isApplied),
    );
    const result = { ...report(diagnostics), plan, cluster, diffs };
    const code = exitCodeOf(plan, diffs.length);
    const refusal = failOnWarning ? refusalOf(plan, failOnAdvice) : null;
    if (refusal === null || code === exitCodes.blocked || code === exitCodes.unknown)
      return { ...result, code };
    printNotes(refusal.message);
    return { ...result, problems: [...result.problems, refusal.message], code: refusal.code };
  } catch (error) {
    if (!(error instanceof ServerRejectionError)) throw error;
    const path = ['cluster'];
    const location = { path, range: source.valueRange(path), origin: 'semantic' } as const;
    return {
      ...report([{ ...location, severity: 'error', code: error.reason ?? '', message: error.message }]),
      plan: null,
      code: exitCodes.failed,
    };
  }
}

/** Returns why `--fail-on-warning` stops a plan, or `null` if it does not. */
function refusalOf(plan: PlanReply, failOnAdvice = false): { message: string; code: number } | null {
  if (plan.risks_classified !== true) return { message: messages.risksUnchecked(), code: exitCodes.unknown };
  const count = planWarnings(plan, failOnAdvice).length;
  const flag = failOnAdvice ? '--fail-on-advice' : '--fail-on-warning';
  return count === 0 ? null : { message: messages.failedOnWarning({ count, flag }), code: exitCodes.blocked };
}

function exemptionText({ exemption = 'unknown' }: ClassifiedFinding): string | null {
  return {
    consented: messages.exemptConsented(),
    existing: messages.exemptExisting(),
    needs_approval: messages.exemptNeedsApproval(),
    not_compared: messages.exemptNotCompared(),
    advice: messages.exemptAdvice(),
    unknown: null,
  }[exemption];
}

function exitCodeOf(plan: PlanReply, diffCount: number): number {
  const verdicts = comparedVerdicts(plan);
  if (isBlocked(plan)) return exitCodes.blocked;
  const counts = countVerdicts(verdicts);
  if (counts.unknown > 0 || verdicts.length !== diffCount) return exitCodes.unknown;
  return countChanges(counts) === 0 ? exitCodes.ok : exitCodes.changes;
}

function printPlan(options: CommonOptions & PlanOptions, { plan, diffs }: PlanReport): void {
  if (plan === null) return;
  const printed = {
    ...plan,
    ...(options.failOnWarning && { warnings: planWarnings(plan, options.failOnAdvice) }),
  };
  printResult(options, toWire(planReplySchema, printed), () => planLines(plan, diffs));
  if (printsForPerson(options))
    printPreview(
      process.stdout,
      toPreview(planFindings(plan.verdicts).filter(isWarningFinding), { vmids: [] }),
    );
}
