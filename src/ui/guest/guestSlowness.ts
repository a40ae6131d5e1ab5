import { guestLabel } from '../../contract/guestName.ts';
import type { Line } from '../../contract/page.ts';
import { slownessMessages } from '../../domain/states/slownessMessages.ts';
import { stateView } from '../../domain/states/states.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Returns the answer to "Why is it slow?". It is `null` unless the guest is running and the data is current. */
export function slownessLine({ model, entry, guest, detail, result }: GuestPageInput): Line | null {
  if (entry === undefined || guest?.status !== 'running' || guest.node === null || result.state !== 'read')
    return null;
  if (detail?.performance === undefined || detail.guest?.node !== guest.node) return null;
  if (model.staleReason(entry.id) !== null || model.isOffline(entry.id, guest.node)) return null;
  const { code, summary, tone, neighborVmid } = detail.performance;
  const neighbor =
    neighborVmid === null ? null : (model.guest(model.guestId(entry.id, neighborVmid)) ?? null);
  const icon = tone === 'unknown' ? 'question' : 'warning';
  const state = stateView({ code, params: {}, text: summary }, tone, icon, slownessMessages.explanation());
  const link = neighbor && {
    link: messages.openNeighbor({ guest: guestLabel({ ...neighbor, name: null }) }),
    action: { kind: 'open', id: model.guestId(entry.id, neighbor.vmid) } as const,
  };
  const answer = state.tone === 'neutral' ? { muted: state.label } : { state };
  return [{ strong: messages.whySlow() }, ' ', answer, ...(link === null ? [] : [' ', link])];
}
