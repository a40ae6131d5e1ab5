import { plainText } from '../../../base/text.ts';
import { maxCheckedSteps, type OperateStep } from '../../../contract/operate/operateRoutes.ts';
import { OperatorError } from '../commandRegistry.ts';
import type { ClusterAccess } from './clusterAccess.ts';

/**
 * Asks the aggregator about the steps before the user chooses or types anything, and rejects with its reason if none of them can
 * work. The run checks each step again, so a failed check, as with an older aggregator, blocks nothing.
 *
 * @param title the command, such as "Shut Down".
 */
export async function requirePossible(
  { active, cluster }: ClusterAccess,
  title: string,
  steps: readonly OperateStep[],
): Promise<void> {
  if (steps.length > maxCheckedSteps) return;
  const results = await active.intent.checkSteps(cluster, steps).catch(() => []);
  const [first] = results;
  if (first !== undefined && results.every(({ verdict }) => verdict === 'refused'))
    throw new OperatorError(`${title}: ${plainText(first.message ?? 'The aggregator refused it.', 400)}`);
}
