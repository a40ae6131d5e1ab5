import { plainText } from '../../../base/text.ts';
import {
  maxCheckedSteps,
  type OperationStep,
  type StepCheck,
} from '../../../contract/operate/operationRoutes.ts';
import { riskNotAccepted } from '../../../contract/operate/risks.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { ClusterAccess } from './clusterAccess.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/**
 * Asks the aggregator to validate the steps before the user is prompted, and throws its reason if all of them would
 * be rejected. The run checks each step again, so a failed preflight request (for example, to an older aggregator) is
 * ignored and returns no results. A risk is not an error, because the user can accept it.
 *
 * @param title the operation's title, such as "Shut Down".
 * @param checks the checks of the steps, if the caller already has them.
 */
export async function preflightSteps(
  { active, cluster }: ClusterAccess,
  title: string,
  steps: readonly OperationStep[],
  checks?: readonly StepCheck[],
): Promise<readonly StepCheck[]> {
  if (steps.length > maxCheckedSteps) return [];
  const results = checks ?? (await active.intent.checkSteps(cluster, steps).catch(() => []));
  const [first] = results;
  if (
    first !== undefined &&
    results.every(({ verdict, reason }) => verdict === 'refused' && reason !== riskNotAccepted)
  )
    throw new UserFacingError(
      operationCommandMessages.notPossible({
        operation: title,
        reason: plainText(first.message ?? operationCommandMessages.rejectedByAggregator(), 400),
      }),
    );
  return results;
}
