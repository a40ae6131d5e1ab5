import { guestLabel } from '../../contract/guestName.ts';
import type { Line } from '../../contract/page.ts';
import { explainSlowness } from '../../domain/states/slowness.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Returns the answer to "Why is it slow?". It is `null` unless the guest is running and the data is current. */
export function slownessLine({ model, entry, guest, detail, result }: GuestPageInput): Line | null {
  if (entry === undefined || guest?.status !== 'running' || guest.node === null || result.state !== 'read')
    return null;
  if (detail?.contention === undefined || detail.guest?.node !== guest.node) return null;
  const node = model.node(model.nodeId(entry.id, guest.node));
  if (node === undefined || model.staleReason(entry.id) !== null || model.isOffline(entry.id, guest.node))
    return null;
  const { state, neighbor } = explainSlowness({
    ...detail.contention,
    ...{ guest, node, config: detail.config, ceph: entry.record.ceph ?? null },
    neighbors: [...model.index(entry.id).guestsOn(guest.node)].flatMap((id) => model.guest(id) ?? []),
  });
  const link = neighbor && {
    link: messages.openNeighbor({ guest: guestLabel({ ...neighbor, name: null }) }),
    action: { kind: 'open', id: model.guestId(entry.id, neighbor.vmid) } as const,
  };
  const answer = state.tone === 'neutral' ? { muted: state.label } : { state };
  return [{ strong: messages.whySlow() }, ' ', answer, ...(link === null ? [] : [' ', link])];
}
