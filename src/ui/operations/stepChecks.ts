import type { Effect } from '../../contract/operate/effects.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { explain, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import { declarationOf, isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  type StepCheck,
} from '../../contract/operate/operationRoutes.ts';
import { effectsOf, isOperationName } from '../../contract/operate/operations.ts';
import { accepting, riskNotAccepted, risksIn } from '../../contract/operate/risks.ts';
import { sentenceFindings, unrankedWarning } from '../preview/releasedFindings.ts';
import { stepFindingMessages as messages } from './stepFindingMessages.ts';

/** Reads the checks of steps, and collects their findings. */

/** The part of a client that checks steps. */
export interface StepChecker {
  checkSteps(cluster: string, steps: readonly OperationStep[]): Promise<readonly StepCheck[]>;
}

/** Checks any number of steps, in as many requests as that takes. Rejects like `checkSteps`. */
export async function checkAllSteps(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<StepCheck[]> {
  const results: StepCheck[] = [];
  for (let start = 0; start < steps.length; start += maxCheckedSteps)
    results.push(...(await server.checkSteps(cluster, steps.slice(start, start + maxCheckedSteps))));
  return results;
}

/** Returns whether a step will run, provided that its risks are accepted. */
export function canRun({ verdict, reason }: StepCheck): boolean {
  return verdict === 'ready' || reason === riskNotAccepted;
}

/** Returns the steps with the risks of their checks accepted, for a user who has confirmed the preview of those checks. */
export function acceptingShownRisks<Step extends OperationStep>(
  steps: readonly Step[],
  checks: readonly StepCheck[],
): Step[] {
  return steps.map((step, index) => accepting(step, risksIn(checks[index]?.ranked_findings)));
}

/** Returns whether an operation is always confirmed, because only the server can say what it will do. */
export function confirmsWithNotes(operation: string): boolean {
  return isGuestOperation(operation) && declarationOf(operation).confirmsWithNotes === true;
}

/** Returns whether a step is worth checking before it runs, even if it would need no confirmation. */
export function mayHaveWarnings({ operation, options }: OperationStep): boolean {
  return (
    (isGuestOperation(operation) && declarationOf(operation).warnsWithNotes === true) ||
    (isOperationName(operation) && effectsOf(operation, options).some(isDowntime))
  );
}

/** A migration has a preview of its own. */
function isDowntime(effect: Effect): boolean {
  return effect.kind === 'interruptGuest'
    ? effect.ifKind === undefined
    : effect.kind === 'stopGuest' || effect.kind === 'restartGuest';
}

/** Returns whether checks describe their steps with findings, including what the steps are meant to do. */
export function areRanked(checks: readonly StepCheck[]): boolean {
  return (
    checks.some(({ ranked_findings: ranked }) => ranked !== undefined) &&
    checks.every(({ verdict, ranked_findings: ranked }) => verdict !== 'ready' || ranked !== undefined)
  );
}

/**
 * Returns the findings of checks from a server of any version, and names the steps that will not run.
 *
 * @param guests the guest of each step.
 */
export function stepFindings(
  checks: readonly StepCheck[],
  guests: readonly Parameters<typeof toGuestSubject>[0][] = [],
): Finding[] {
  return checks.flatMap(({ verdict, message, notes = [], ranked_findings: ranked }, index) => {
    if (ranked !== undefined) return ranked;
    if (verdict === 'ready') return sentenceFindings(unrankedWarning, notes);
    if (checks.length === 1) return sentenceFindings('later', message === null ? [] : [message]);
    const guest = guests[index];
    const finding = (verdict === 'skipped' ? messages.skipped : messages.refused).finding();
    return {
      ...explain(finding, message ?? ''),
      subject: guest === undefined ? null : toGuestSubject(guest),
    };
  });
}
