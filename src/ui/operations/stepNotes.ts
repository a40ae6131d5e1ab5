import { plainText } from '../../base/text.ts';
import { declarationOf, isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  type StepCheck,
} from '../../contract/operate/operationRoutes.ts';

/**
 * Returns what the server says about steps whose operation is confirmed with its notes: what will change, and why some
 * steps will not run. Returns `null` for any other operation. Rejects like `checkSteps`.
 */
export async function readStepNotes(
  server: { checkSteps(cluster: string, steps: readonly OperationStep[]): Promise<readonly StepCheck[]> },
  cluster: string,
  steps: readonly OperationStep[],
): Promise<string[] | null> {
  const operation = steps[0]?.operation ?? '';
  if (!isGuestOperation(operation) || declarationOf(operation).confirmsWithNotes !== true) return null;
  const lines = new Set<string>();
  for (let start = 0; start < steps.length; start += maxCheckedSteps)
    for (const { notes, message } of await server.checkSteps(
      cluster,
      steps.slice(start, start + maxCheckedSteps),
    ))
      for (const line of notes ?? (message === null ? [] : [message])) lines.add(plainText(line, 600));
  return [...lines];
}
