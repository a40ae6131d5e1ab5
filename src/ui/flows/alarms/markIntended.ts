import { guestTitle } from '../../../contract/guestName.ts';
import { intendedMark, isMarkedPerGuest } from '../../../contract/model/alarms/intendedAdvisory.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { intendedMessages } from '../../../domain/alarms/advisories/advisoryMessages.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';
import { callClusterServer } from './callClusterServer.ts';

/** Marks an advisory as intended, for all users of its server. */
export async function markIntended(
  context: FlowContext,
  { id, advisory: kind, ids }: Extract<PageAction, { kind: 'markIntended' }>,
): Promise<void> {
  const { model, host } = context;
  const entry = model.clusterEntry(id);
  if (entry === undefined) return void host.notify('info', messages.alarmCleared());
  const title = intendedMessages[kind]();
  const guests = ids
    .flatMap((guestId) => model.guest(guestId) ?? [])
    .map((guest) => ({ label: escapeIcons(guestTitle(guest)), vmid: guest.vmid }));
  const chosen =
    guests.length > 1
      ? await host.pickMany(guests, { title, placeHolder: messages.selectIntendedGuests() })
      : guests;
  const vmids = isMarkedPerGuest(kind) ? (chosen ?? []).map(({ vmid }) => vmid) : [null];
  for (const vmid of vmids)
    await callClusterServer(context, entry, (client) =>
      client.markIntentionallyOff(entry.record.key, intendedMark({ kind, vmid })),
    );
  if (vmids.length > 0) void host.notify('info', messages.markedIntended({ mark: title }));
}
