import { groupBy } from '../../base/groupBy.ts';
import { plainText } from '../../base/text.ts';
import { isUnsupportedRoute } from '../../client/apiCaller.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import { type Consequence, mayHaveConsequences, type Preview } from '../../contract/operate/consequences.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import { actsOn, type OperationName } from '../../contract/operate/operations.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { haImpactMessages } from './haImpactMessages.ts';

/** Fetches and formats the aggregator's preview of consequences. */

const maxLinesPerCode = 4;

/**
 * Returns the preview of steps. A failed request becomes a warning. An aggregator before 0.6.0 has no preview,
 * which is a warning only for rules and groups, because they move guests that the step does not name.
 */
export async function fetchPreview(
  client: Pick<IntentClient, 'previewSteps'>,
  cluster: string,
  steps: readonly OperationStep[],
): Promise<Preview> {
  if (!steps.some(mayHaveConsequences)) return { consequences: [], ha: [] };
  try {
    return await client.previewSteps(cluster, steps);
  } catch (error) {
    const isUnsupported = isUnsupportedRoute(error);
    if (isUnsupported && !steps.some(({ operation }) => actsOn(operation, 'group', 'rule')))
      return { consequences: [], ha: [] };
    const message = isUnsupported
      ? haImpactMessages.predictionUnavailable()
      : haImpactMessages.previewFailed({ reason: error instanceof Error ? error.message : '' });
    const failure: Consequence = {
      code: 'consequences_unknown',
      verdict: 'warning',
      topic: 'unknown',
      vmid: null,
      field: null,
      message,
    };
    return { consequences: [failure], ha: [] };
  }
}

/** Returns whether a consequence is more than a note. */
export function isWarning({ verdict }: Consequence): boolean {
  return verdict !== 'permitted';
}

/** Returns whether a preview is a reason to ask for confirmation. */
export function needsConfirmation(operation: OperationName, { consequences, ha }: Preview): boolean {
  // A new state names its effect, but a new group or failback setting can move guests unexpectedly.
  return (
    consequences.some(isWarning) || (operation === 'change_ha_resource' && ha.some(({ id }) => id !== ''))
  );
}

/** Lists the warnings, what HA will do, and the notes. Each kind is shortened on its own, so that none is hidden. */
export function previewLines({ consequences, ha }: Preview, maxLines = maxLinesPerCode): string[] {
  const ordered = [
    ...consequences.filter(isWarning),
    ...ha,
    ...consequences.filter((item) => !isWarning(item)),
  ];
  return [...groupBy(ordered, ({ code }) => code).values()].flatMap((items) => {
    const lines = [...new Set(items.map(({ message }) => plainText(message, 500)))];
    const count = lines.length - maxLines;
    return count > 0 ? [...lines.slice(0, maxLines), changeTextMessages.andMore({ count })] : lines;
  });
}
