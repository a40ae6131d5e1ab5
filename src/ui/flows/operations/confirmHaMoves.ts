import { plainText } from '../../../base/text.ts';
import type { MaintenanceAction } from '../../../contract/operate/maintenanceMode.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { sentenceFindings, unrankedWarning } from '../../preview/releasedFindings.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { askWithPreview } from '../askWithPreview.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from './clusterAccess.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';

/**
 * Checks the migrations that a change of maintenance mode causes. The user must accept whatever could not be checked.
 *
 * @throws UserFacingError if a migration would lose data.
 */
export async function confirmHaMoves(
  context: FlowContext,
  clusterId: string,
  node: string,
  action: MaintenanceAction,
): Promise<boolean> {
  const entry = context.model.clusterEntry(clusterId);
  if (entry === undefined) return false;
  const { active, connection, cluster } = readAccessTo(context, entry);
  const { refusal, warnings } = await context.host
    .progress(messages.checkingNode({ node: nameText(node) }), () =>
      active.intent.checkMaintenance(cluster, node, action),
    )
    .catch((error: unknown) => ({
      refusal: null,
      // An older aggregator has no such check, and neither has one without a store.
      warnings:
        entry.record.replication?.jobs.length === 0 ? [] : [formatIntentError(error, connection.name)],
    }));
  if (refusal !== null) throw new UserFacingError(plainText(refusal.message, 900));
  return (
    warnings.length === 0 ||
    (await askWithPreview(
      context.host,
      {
        title: messages.haMovesUnchecked(),
        preview: toPreview(sentenceFindings(unrankedWarning, warnings)),
      },
      { open: messages.openMaintenanceTerminal() },
    )) !== undefined
  );
}
