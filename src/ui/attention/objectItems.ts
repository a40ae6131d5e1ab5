import type { AttentionItem } from '../../contract/attentionRoutes.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/** Returns the items about one guest or node, narrowed so that their fixes apply to it alone. */
export function itemsAbout(model: FleetModel, id: string, items: readonly AttentionItem[]): AttentionItem[] {
  const vmid = model.guest(id)?.vmid;
  const node = model.node(id)?.name;
  return items.flatMap((item) => {
    if (vmid !== undefined && item.vmids.includes(vmid)) return { ...item, vmids: [vmid] };
    return node !== undefined && item.nodes.includes(node) ? { ...item, nodes: [node] } : [];
  });
}
