import { joinSentences } from '../../base/text.ts';
import { guestLabel } from '../../contract/guestName.ts';
import { slownessMessages } from '../../domain/states/slownessMessages.ts';
import { isProblemTone, stateView } from '../../domain/states/states.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';

/** Returns the answer to "Why is it slow?". It is `null` unless the guest is running and the data is current. */
export function slownessAnswer({
  model,
  entry,
  guest,
  detail,
  result,
}: GuestPageInput): GuestPageModel['slowness'] {
  if (entry === undefined || guest?.status !== 'running' || guest.node === null || result.state !== 'read')
    return null;
  if (detail?.performance === undefined || detail.guest?.node !== guest.node) return null;
  if (model.staleReason(entry.id) !== null || model.isOffline(entry.id, guest.node)) return null;
  const { code, summary, tone, neighborVmid } = detail.performance;
  const neighbor =
    neighborVmid === null ? null : (model.guest(model.guestId(entry.id, neighborVmid)) ?? null);
  const state = stateView(
    { code, params: {}, text: summary },
    tone,
    'warning',
    slownessMessages.explanation(),
  );
  if (!isProblemTone(state.tone)) return { hint: joinSentences(summary, state.explanation) };
  const link = neighbor && {
    link: messages.openNeighbor({ guest: guestLabel({ ...neighbor, name: null }) }),
    action: { kind: 'open', id: model.guestId(entry.id, neighbor.vmid) } as const,
  };
  return { line: [{ strong: messages.whySlow() }, ' ', { state }, ...(link === null ? [] : [' ', link])] };
}
