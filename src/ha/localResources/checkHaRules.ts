import { sidLabel } from '../../contract/guestName.ts';
import { localResourceMessages as messages } from './localResourceMessages.ts';
import { finding, type PlacementFinding, type PlacementQuery } from './placementQuery.ts';

/** Checks that HA would accept a target that the user chooses, and would leave the guest there. */
export function checkHaRules({
  ha,
  source,
  target,
  nodes,
}: Pick<PlacementQuery, 'ha' | 'source' | 'target' | 'nodes'>): PlacementFinding[] {
  if (ha == null) return [];
  const { label: rule, priorities, hasFailback, separatedResources } = ha;
  const node = target.name;
  const sids = [...separatedResources].flatMap(([sid, partnerNode]) =>
    partnerNode === node ? [sidLabel(sid)] : [],
  );
  if (sids.length > 0)
    return [finding('blocker', 'haRule', messages.negativeAffinityConflict({ node, sids: sids.join(', ') }))];
  if (priorities === null) return [];
  const priority = priorities.get(node);
  if (priority === undefined) return [finding('blocker', 'haRule', messages.nodeNotAllowed({ node, rule }))];
  if (!hasFailback || source === null) return [];
  // HA would move the guest back to its current node or, if that is in maintenance, to any preferred node.
  const preferredNode = (source.isInMaintenance === true ? nodes : [source]).find(
    ({ name, isOnline, isInMaintenance }) =>
      isOnline !== false && isInMaintenance !== true && (priorities.get(name) ?? priority) > priority,
  );
  return preferredNode === undefined
    ? []
    : [
        finding(
          'blocker',
          'haFailback',
          messages.lowerPriority({ node, preferred: preferredNode.name, rule }),
        ),
      ];
}
