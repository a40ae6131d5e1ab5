import { isGuestOperation } from '../../../../contract/operate/guest/guestOperations.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { actsOn } from '../../../../contract/operate/operations.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { operationStepMessages } from './operationStepMessages.ts';

/** Validates and follows the references between the steps of a request. */

/** Returns the step that creates the guest of another, if that has `guest_from`. */
export function guestSourceOf(
  { guest_from: index }: OperationStep,
  steps: readonly OperationStep[],
): OperationStep | undefined {
  return index === undefined ? undefined : steps[index];
}

/** Throws a 422 {@link ChangeRejectedError} for the first invalid `depends_on` or `guest_from`. */
export function requireValidReferences(steps: readonly OperationStep[]): void {
  for (const [index, step] of steps.entries()) {
    const problem = findProblem(step, index, steps);
    if (problem !== null) throw new ChangeRejectedError(422, 'dependency_invalid', problem);
  }
}

function findProblem(step: OperationStep, index: number, steps: readonly OperationStep[]): string | null {
  const { operation, vmid, guest_from: guestFrom, depends_on: dependsOn = [] } = step;
  if (dependsOn.some((other) => other >= index)) return operationStepMessages.dependencyNotEarlier({ index });
  if (guestFrom === undefined) return null;
  const source = steps[guestFrom]?.operation;
  if (guestFrom >= index || (source !== 'clone' && source !== 'restore'))
    return operationStepMessages.guestSourceInvalid({ index });
  const actsOnGuest =
    isGuestOperation(operation) || operation === 'configure' || actsOn(operation, 'haResource');
  return actsOnGuest && vmid === undefined ? null : operationStepMessages.guestSourceNotAllowed({ index });
}
