import { plainText } from '../../base/text.ts';
import { declarationOf, isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  type StepCheck,
} from '../../contract/operate/operationRoutes.ts';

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

/** The operations that can stop a guest. The user must see their notes, even if they are not confirmed otherwise. */
const warnedOperations = ['backup', 'shutdown', 'stop', 'reboot', 'set_ha_state'];

/** Returns whether the notes of an operation are warnings, such as that a guest could not start again. */
export function hasWarningNotes(operation: string): boolean {
  return warnedOperations.includes(operation);
}

/** Returns the checks of steps that can have warnings, or else `undefined`. A failed check must not prevent them. */
export async function checkForWarnings(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<StepCheck[] | undefined> {
  if (!steps.some(({ operation }) => hasWarningNotes(operation))) return undefined;
  return checkAllSteps(server, cluster, steps).catch(() => undefined);
}

/** Returns the warnings in the checks of steps. */
export function warningsOf(steps: readonly OperationStep[], checks: readonly StepCheck[] = []): string[] {
  const notes = checks.flatMap(({ notes = [] }, index) =>
    hasWarningNotes(steps[index]?.operation ?? '') ? notes : [],
  );
  return [...new Set(notes.map((line) => plainText(line, 600)))];
}
