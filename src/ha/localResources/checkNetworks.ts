import { localResourceMessages as messages } from './localResourceMessages.ts';
import {
  finding,
  isVisibleToToken,
  type PlacementFinding,
  type PlacementNode,
  type PlacementQuery,
} from './placementQuery.ts';

/**
 * Checks that the target has the guest's bridges and SDN vnets. Proxmox does not check this: it stops a container,
 * moves it and then fails to start it.
 */
export function checkNetworks(query: PlacementQuery): PlacementFinding[] {
  const { mode, guest, target } = query;
  if (target.bridges === undefined) return [];
  return (guest.requirements?.bridges ?? []).flatMap((bridge) => {
    const params = { bridge, node: target.name };
    const isActive = (node: PlacementNode): boolean => node.bridges?.includes(bridge) === true;
    if (isActive(target)) return [];
    if (target.bridges === null) return finding('unknown', 'bridge', messages.bridgesMissing(params));
    if (target.inactiveBridges?.includes(bridge) === true)
      return mode === 'create' ? [] : finding('unknown', 'bridge', messages.bridgeInactive(params));
    return isVisibleToToken(
      query,
      (node) => isActive(node) || node.inactiveBridges?.includes(bridge) === true,
    )
      ? finding('blocker', 'bridge', messages.bridgeAbsent(params))
      : finding('unknown', 'bridge', messages.bridgeHidden(params));
  });
}
