import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/**
 * Excludes a node that is being updated or shut down. HA is not aware of that and may still recover a guest there, so
 * such a recovery is uncertain rather than impossible.
 */
export function checkPendingOutage({
  mode,
  target: { name: node, outage },
}: Pick<PlacementQuery, 'mode' | 'target'>): PlacementFinding[] {
  if (outage == null) return [];
  const text = (outage === 'updating' ? messages.nodeUpdating : messages.nodeShuttingDown)({ node });
  return [finding(mode === 'recover' ? 'unknown' : 'blocker', 'nodeState', text)];
}
