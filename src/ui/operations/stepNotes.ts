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

/**
 * Returns the server's warnings about backups, whose storage was chosen for the first guest or without a prompt. Never
 * rejects, because a failed check must not prevent a backup.
 */
export async function readBackupWarnings(
  server: StepChecker,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<string[]> {
  const backups = steps.filter(({ operation }) => operation === 'backup');
  const checks = await checkAllSteps(server, cluster, backups).catch(() => []);
  return checks.flatMap(({ notes }) => notes ?? []).map((line) => plainText(line, 600));
}
