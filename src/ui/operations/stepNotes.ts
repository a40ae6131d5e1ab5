import { plainText } from '../../base/text.ts';
import { type Effect, endsGuestProcess } from '../../contract/operate/effects.ts';
import { declarationOf, isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  type StepCheck,
} from '../../contract/operate/operationRoutes.ts';
import { effectsOf, isOperationName } from '../../contract/operate/operations.ts';

interface StepChecker {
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

/** Returns whether an operation is always confirmed, with the server's notes. */
export function confirmsWithNotes(operation: string): boolean {
  return isGuestOperation(operation) && declarationOf(operation).confirmsWithNotes === true;
}

/**
 * Returns what the server says about steps whose operation is confirmed with its notes: what will change, and why some
 * steps will not run. Returns `null` for any other operation. Rejects like `checkSteps`.
 *
 * @param checks the checks of the steps, if the caller already has them.
 */
export async function readStepNotes(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
  checks?: readonly StepCheck[],
): Promise<string[] | null> {
  if (!confirmsWithNotes(steps[0]?.operation ?? '')) return null;
  const results = checks ?? (await checkAllSteps(server, cluster, steps));
  const lines = results.flatMap(({ notes, message }) => notes ?? message ?? []);
  return [...new Set(lines.map((line) => plainText(line, 600)))];
}

function effectsOfStep({ operation, options }: OperationStep): Effect[] {
  return isOperationName(operation) ? effectsOf(operation, options) : [];
}

/** Returns whether a step's notes are warnings, such as that a guest could not start again. The user must see them. */
function hasWarningNotes(step: OperationStep): boolean {
  const { operation } = step;
  return (
    (isGuestOperation(operation) && declarationOf(operation).warnsWithNotes === true) ||
    endsGuestProcess(effectsOfStep(step))
  );
}

/** Returns whether steps would lose data, or are meant to stop a guest that could not start again. */
export function isUnsafeStop(steps: readonly OperationStep[], checks: readonly StepCheck[]): boolean {
  return steps.some((step, index) => {
    const risk = checks[index]?.stop_risk;
    return (
      risk === 'loses_data' ||
      (risk !== undefined && effectsOfStep(step).some(({ kind }) => kind === 'stopGuest'))
    );
  });
}

/** Returns the checks of steps that can have warnings, or else `undefined`. A failed check must not prevent them. */
export async function checkForWarnings(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<StepCheck[] | undefined> {
  if (!steps.some(hasWarningNotes)) return undefined;
  return checkAllSteps(server, cluster, steps).catch(() => undefined);
}

/** Returns the warnings in the checks of steps. */
export function warningsOf(steps: readonly OperationStep[], checks: readonly StepCheck[] = []): string[] {
  const notes = steps.flatMap((step, index) => (hasWarningNotes(step) ? (checks[index]?.notes ?? []) : []));
  return [...new Set(notes.map((line) => plainText(line, 600)))];
}
