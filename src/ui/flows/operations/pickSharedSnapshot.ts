import { forEachBounded } from '../../../base/forEachBounded.ts';
import { compareNatural, plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { readAccessTo } from './clusterAccess.ts';
import { operationCommandMessages as messages } from './operationCommandMessages.ts';

const maxConcurrentReads = 4;

/** Prompts for a snapshot of several guests. Resolves to its name and the guests that have it. */
export async function pickSharedSnapshot(
  context: FlowContext,
  guestIds: readonly string[],
): Promise<{ readonly name: string; readonly ids: readonly string[] } | undefined> {
  const { host, model } = context;
  const idsByName = new Map<string, string[]>();
  const failures: string[] = [];
  await host.progress(messages.listingSnapshots(), () =>
    forEachBounded(guestIds, maxConcurrentReads, async (id) => {
      const guest = model.guest(id);
      const entry = model.entryOf(id);
      if (guest === undefined || entry === undefined) return;
      try {
        const { intent } = readAccessTo(context, entry).active;
        const { choices } = await intent.optionChoices(guest, 'delete_snapshot', 'name', {});
        for (const { value } of choices) idsByName.set(value, [...(idsByName.get(value) ?? []), id]);
      } catch (error) {
        failures.push(describeFailure(guest, formatIntentError(error, entry.connection.name)));
      }
    }),
  );
  const problem =
    failures[0] && messages.snapshotsUnreadable({ count: failures.length, reason: failures[0] });
  if (idsByName.size === 0) throw new UserFacingError(problem ?? messages.noSnapshots());
  if (problem !== undefined) void host.notify('warning', problem);
  const items = [...idsByName]
    .sort(([a, aIds], [b, bIds]) => bIds.length - aIds.length || compareNatural(a, b))
    .map(([name, ids]) => ({
      name,
      ids,
      label: plainText(name, 100),
      description: messages.guestsWithSnapshot({ count: ids.length, total: guestIds.length }),
    }));
  return host.pick(items, {
    title: `${operations.delete_snapshot.title}: ${messages.guestCount({ count: guestIds.length })}`,
    placeHolder: messages.selectSnapshot(),
  });
}

function describeFailure(guest: Guest, reason: string): string {
  return `${formatGuestLabel(guest)}: ${reason}`;
}
