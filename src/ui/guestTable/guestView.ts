import * as z from 'zod';
import { formatCount } from '../../base/format.ts';
import { explainUnknownFilter } from '../../domain/queries/filters.ts';
import { parseQuery, type SearchTerm } from '../../domain/queries/searchTerms.ts';
import { oldSnapshotDays } from '../../domain/snapshots/removalDate.ts';
import { guestColumns } from './guestColumns.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** The view state of the guest table: a preset, a filter and a sort column. */

export const guestPresetNames = ['all', 'down', 'topCpu', 'noBackup', 'noBackupJob', 'oldSnapshots'] as const;

const sortSchema = z.object({ column: z.string().max(40), isDescending: z.boolean() });

/** The view state in command arguments and saved pages. Without `sort`, the preset determines the order. */
export const guestViewSchema = z.object({
  preset: z.enum(guestPresetNames).default('all'),
  query: z.string().max(400).default(''),
  sort: sortSchema.nullable().default(null),
});
export type GuestView = z.output<typeof guestViewSchema>;
export type GuestSort = z.output<typeof sortSchema>;

interface GuestPreset {
  readonly label: string;
  readonly hint: string;
  /** Applies in addition to the user's filter. */
  readonly query: string;
  readonly sort: GuestSort | null;
  /** The `is:` flags for the count in its label: one for matching guests, and one for guests with unknown data. */
  readonly countFlags?: readonly [matching: string, unknown: string];
  /** Shown if no guest matches and all data is known. */
  readonly emptyText: string;
}

export const guestPresets: Readonly<Record<GuestView['preset'], GuestPreset>> = {
  all: {
    label: messages.presetAll(),
    hint: messages.presetAllHint(),
    query: '',
    sort: null,
    emptyText: messages.noGuests(),
  },
  down: {
    label: messages.presetDown(),
    hint: messages.presetDownHint(),
    query: 'is:outage',
    countFlags: ['down', 'state-unknown'],
    sort: { column: 'status', isDescending: false },
    emptyText: messages.noneDown(),
  },
  topCpu: {
    label: messages.presetTopCpu(),
    hint: messages.presetTopCpuHint(),
    query: 'is:running',
    sort: { column: 'cpu', isDescending: true },
    emptyText: messages.noneRunning(),
  },
  noBackup: {
    label: messages.presetNoBackup(),
    hint: messages.presetNoBackupHint(),
    query: 'is:no-backup',
    countFlags: ['no-backup', 'backup-unknown'],
    sort: { column: 'backup', isDescending: false },
    emptyText: messages.allBackedUp(),
  },
  noBackupJob: {
    label: messages.presetNoBackupJob(),
    hint: messages.presetNoBackupJobHint(),
    query: 'is:no-backup-job',
    countFlags: ['no-backup-job', 'backup-job-unknown'],
    sort: { column: 'backup', isDescending: false },
    emptyText: messages.allInJobs(),
  },
  oldSnapshots: {
    label: messages.presetOldSnapshots(),
    hint: messages.presetOldSnapshotsHint({ days: oldSnapshotDays }),
    query: 'is:old-snapshot',
    countFlags: ['old-snapshot', 'snapshots-unknown'],
    sort: { column: 'snapshot', isDescending: false },
    emptyText: messages.noOldSnapshots({ days: oldSnapshotDays }),
  },
};

/** Returns a preset's label with its guest count. The count is a lower bound if some guests have unknown data. */
export function presetLabel(preset: GuestView['preset'], byFlag: ReadonlyMap<string, number>): string {
  const { label, countFlags: [matching = '', unknown = ''] = [] } = guestPresets[preset];
  const frozen = preset === 'down' ? byFlag.get('frozen') : undefined;
  const count = byFlag.get(matching);
  if (frozen !== undefined)
    return messages.presetDownOrFrozen({ down: formatCount(count ?? 0), frozen: formatCount(frozen) });
  const uncertain = preset === 'down' ? (byFlag.get('outage') ?? 0) - (count ?? 0) : 0;
  if (uncertain > 0)
    return messages.presetDownOrUncertain({
      down: formatCount(count ?? 0),
      uncertain: formatCount(uncertain),
    });
  if (count === undefined) return label;
  const format = byFlag.has(unknown) ? messages.presetMinimumCount : messages.presetCount;
  return format({ label, count: formatCount(count) });
}

/** Returns the conditions of the preset and of the filter. */
export function termsOf({ preset, query }: GuestView): SearchTerm[] {
  // An unknown filter matches no guest even if it is negated, so that a typo never selects all of them.
  const terms = parseQuery(query).map((term) =>
    explainUnknownFilter([term]) === null ? term : { ...term, negated: false },
  );
  return [...parseQuery(guestPresets[preset].query), ...terms];
}

/** Returns the order of a view; `null` is by cluster and VMID, with problems first during an outage. */
export function sortOf({ preset, sort }: GuestView): GuestSort | null {
  return sort ?? guestPresets[preset].sort;
}

/** Returns the view after a click on a column. A second click reverses the order, and a third restores the default. */
export function withNextSort(view: GuestView, columnId: string): GuestView {
  const column = guestColumns.find(({ id }) => id === columnId);
  if (column === undefined) return view;
  const current = sortOf(view);
  const startsDescending = column.startsDescending === true;
  if (current?.column !== columnId)
    return { ...view, sort: { column: columnId, isDescending: startsDescending } };
  return {
    ...view,
    sort:
      current.isDescending === startsDescending
        ? { column: columnId, isDescending: !startsDescending }
        : null,
  };
}
