import { plainText } from '../../../base/text.ts';
import type { OperationStep, StepCheck } from '../../../contract/operate/operationRoutes.ts';
import { obstacleMessages } from '../../../ha/localResources/obstacleMessages.ts';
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

/** Returns whether steps are meant to stop a guest that could not start again. */
export function isUnsafeStop(checks: readonly StepCheck[]): boolean {
  return checks.some(({ ranked_findings: findings = [] }) =>
    findings.some(({ code }) => code === obstacleMessages.wouldStayDown.code),
  );
}

/** Returns the notes that `--json` lists as `warnings`. */
export function warningsOf(steps: readonly OperationStep[], checks: readonly StepCheck[] = []): string[] {
  const notes = steps.flatMap((step, index) => (mayHaveWarnings(step) ? (checks[index]?.notes ?? []) : []));
  return [...new Set(notes.map((line) => plainText(line, 600)))];
}
