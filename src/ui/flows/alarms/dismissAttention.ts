import { attentionRoutes } from '../../../contract/attentionRoutes.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import type { FlowContext } from '../flowContext.ts';
import { callClusterServer } from './callClusterServer.ts';

/** Hides an item of "Needs attention" for all users of its server, or shows it again. */
export function setDismissed(
  context: FlowContext,
  entry: ClusterEntry,
  id: string,
  isDismissed: boolean,
): Promise<void> {
  const options = { params: { cluster: entry.record.key }, body: { id } };
  return callClusterServer(context, entry, ({ call }) =>
    isDismissed
      ? call(attentionRoutes.dismissAttention, options)
      : call(attentionRoutes.restoreAttention, options),
  );
}
