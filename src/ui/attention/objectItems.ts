import type { AttentionItem } from '../../contract/attentionRoutes.ts';
import { guestLabel } from '../../contract/guestName.ts';
import { attentionMessages as messages } from '../../domain/attention/attentionMessages.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { oldSnapshotDays } from '../../domain/queries/guestFacets.ts';

/** Returns the items about one guest or node, narrowed so that their fixes apply to it alone. */
export function itemsAbout(model: FleetModel, id: string, items: readonly AttentionItem[]): AttentionItem[] {
  const guest = model.guest(id);
  const node = model.node(id)?.name;
  return items.flatMap((item) => {
    // A guest's page reports a missing backup itself.
    if (guest !== undefined && item.vmids.includes(guest.vmid))
      return item.kind === 'noBackup'
        ? []
        : { ...item, ...textsAbout(guestLabel(guest), item), vmids: [guest.vmid] };
    return node !== undefined && item.nodes.includes(node) ? { ...item, nodes: [node] } : [];
  });
}

/** Rewords an item about several guests for one of them. */
function textsAbout(guest: string, { kind, vmids }: AttentionItem): Partial<AttentionItem> {
  if (vmids.length === 1) return {};
  switch (kind) {
    case 'backupOnSameHardware':
    case 'stoppedCopies':
    case 'backupLocationUnknown':
    case 'unsavedDisks':
      return { text: messages[kind]({ guests: guest, count: 1 }), detail: messages[`${kind}Detail`]() };
    case 'excludedDisks':
      return { text: messages.excludedDisk({ guest }), detail: null };
    case 'testCopies':
      return { text: messages.testCopy({ guest }), detail: null };
    case 'oldSnapshots':
      return { text: messages.oldSnapshot({ guest, days: oldSnapshotDays }), detail: null };
    default:
      return {};
  }
}
