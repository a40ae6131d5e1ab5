import { plainText } from '../../base/text.ts';
import type { FrozenGuest } from '../../contract/model/storage/ceph.ts';
import { stateView } from '../../domain/states/states.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { GuestOutcome } from './predictionReport.ts';

/** Adds a row for each guest that will hang on blocked storage, replacing the guest's existing row if it has one. */
export function withFrozenGuests(
  rows: readonly GuestOutcome[],
  frozen: readonly FrozenGuest[],
): GuestOutcome[] {
  const byId = new Map(rows.map((row) => [row.id, row]));
  for (const { sid, name, node, storage, servedBy } of frozen) {
    const [label, explain] = byId.has(sid)
      ? [messages.guestMovesAndFreezes, messages.guestMovesAndFreezesExplanation]
      : [messages.guestFreezes, messages.guestFreezesExplanation];
    const params = { storage: plainText(storage, 60), server: plainText(servedBy ?? '', 100) };
    const reason = (servedBy === undefined ? explain : messages.serverDownExplanation)(params);
    byId.set(sid, {
      id: sid,
      name: plainText(name ?? '', 60),
      from: node ?? commonMessages.unknown(),
      to: byId.get(sid)?.to ?? null,
      state: stateView(label, 'fail', 'debug-pause', reason),
      reason,
    });
  }
  return [...byId.values()];
}
