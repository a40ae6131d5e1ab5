import { plainText } from '../../../base/text.ts';
import type { OperationStep, StepCheck } from '../../../contract/operate/operationRoutes.ts';
import { effectsOf, isOperationName } from '../../../contract/operate/operations.ts';
import {
  checkAllSteps,
  confirmsWithNotes,
  mayHaveWarnings,
  type StepChecker,
} from '../../../ui/operations/stepChecks.ts';

/** Selects the released notes of checks, on which piped output, JSON and exit codes depend. */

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

/** Returns whether steps would lose data, or are meant to stop a guest that could not start again. */
export function isUnsafeStop(steps: readonly OperationStep[], checks: readonly StepCheck[]): boolean {
  return steps.some(({ operation, options }, index) => {
    const risk = checks[index]?.stop_risk;
    const effects = isOperationName(operation) ? effectsOf(operation, options) : [];
    return risk === 'loses_data' || (risk !== undefined && effects.some(({ kind }) => kind === 'stopGuest'));
  });
}

/** Returns the checks of steps that can have warnings, or else `undefined`. A failed check must not prevent them. */
export async function checkForWarnings(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<StepCheck[] | undefined> {
  if (!steps.some(mayHaveWarnings)) return undefined;
  return checkAllSteps(server, cluster, steps).catch(() => undefined);
}

/** Returns the notes that `--json` lists as `warnings`. */
export function warningsOf(steps: readonly OperationStep[], checks: readonly StepCheck[] = []): string[] {
  const notes = steps.flatMap((step, index) => (mayHaveWarnings(step) ? (checks[index]?.notes ?? []) : []));
  return [...new Set(notes.map((line) => plainText(line, 600)))];
}
