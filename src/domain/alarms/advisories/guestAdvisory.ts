import { formatCount, formatNameList } from '../../../base/format.ts';
import type { Message } from '../../../base/messageCatalog.ts';
import { plainText } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { oldSnapshotDays as days } from '../../snapshots/removalDate.ts';
import { type Advisory, advisory } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';

/** Builds the advisories that name one guest, or count several. */

/** `guests` is the label of the only guest, or their number as a text. */
type Describe = (params: { readonly guests: string; readonly count: number }) => Message;

const descriptions = {
  noBackup: messages.noBackup.message,
  backupsAtRisk: messages.backupsAtRisk.message,
  backupOnSameHardware: messages.backupOnSameHardware.message,
  stoppedCopies: messages.stoppedCopies.message,
  backupLocationUnknown: messages.backupLocationUnknown.message,
  unsavedDisks: messages.unsavedDisks.message,
  excludedDisks: messages.excludedDisks.message,
  testCopies: ({ guests: guest, count }) =>
    count === 1 ? messages.testCopy.message({ guest }) : messages.testCopies.message({ count }),
  oldSnapshots: (params) => messages.oldSnapshots.message({ ...params, days }),
} as const satisfies Partial<Record<Advisory['kind'], Describe>>;

/** Describes a problem of these guests, or returns `undefined` if its kind has no such text. */
export function describeGuests(kind: string, guests: readonly Guest[]): Message | undefined {
  if (!Object.hasOwn(descriptions, kind)) return undefined;
  return descriptions[kind as keyof typeof descriptions](guestParams(guests));
}

/** Returns the parameters of a text that names one guest, or counts several. */
export function guestParams([first, ...others]: readonly Guest[]): Parameters<Describe>[0] {
  const count = others.length + Number(first !== undefined);
  return {
    guests:
      first !== undefined && count === 1
        ? guestLabel(first)
        : messages.guestCount({ count: formatCount(count) }),
    count,
  };
}

/** Returns one advisory for all of these guests, or none if there are no guests. */
export function guestAdvisory(
  guests: readonly Guest[],
  fields: Pick<Advisory, 'kind'> & Partial<Advisory>,
): Advisory[] {
  const message = fields.message ?? describeGuests(fields.kind, guests);
  if (message === undefined || guests.length === 0) return [];
  const names = guests.map((guest) => (guest.name ? plainText(guest.name, 60) : guestLabel(guest)));
  return [
    advisory({
      message,
      detail: fields.explanation ?? (guests.length === 1 ? null : formatNameList(names, 3)),
      vmids: guests.map(({ vmid }) => vmid),
      rank: -guests.length,
      ...fields,
    }),
  ];
}
