import * as z from 'zod';
import { parseQuery, type SearchTerm } from '../search/search.ts';
import { guestColumns } from './guestColumns.ts';
import { oldSnapshotDays as days } from './guestRow.ts';
import { guestTableMessages as messages } from './guestTableMessages.ts';

/** The user's choice of rows and their order: a preset, a filter and a sort column. */

export const guestPresetNames = ['all', 'down', 'topCpu', 'noBackup', 'noBackupJob', 'oldSnapshots'] as const;

const sortSchema = z.object({ column: z.string().max(40), isDescending: z.boolean() });

/** A view as commands and saved pages specify it. Without `sort`, the preset determines the order. */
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
  /** Shown if no guest matches and all data is known. */
  readonly empty: string;
}

export const guestPresets: Readonly<Record<GuestView['preset'], GuestPreset>> = {
  all: {
    label: messages.presetAll(),
    hint: messages.presetAllHint(),
    query: '',
    sort: null,
    empty: messages.noGuests(),
  },
  down: {
    label: messages.presetDown(),
    hint: messages.presetDownHint(),
    query: 'is:down',
    sort: null,
    empty: messages.noneDown(),
  },
  topCpu: {
    label: messages.presetTopCpu(),
    hint: messages.presetTopCpuHint(),
    query: 'is:running',
    sort: { column: 'cpu', isDescending: true },
    empty: messages.noneRunning(),
  },
  noBackup: {
    label: messages.presetNoBackup(),
    hint: messages.presetNoBackupHint(),
    query: 'is:no-backup',
    sort: { column: 'backup', isDescending: false },
    empty: messages.allBackedUp(),
  },
  noBackupJob: {
    label: messages.presetNoBackupJob(),
    hint: messages.presetNoBackupJobHint(),
    query: 'is:no-backup-job',
    sort: { column: 'backup', isDescending: false },
    empty: messages.allInJobs(),
  },
  oldSnapshots: {
    label: messages.presetOldSnapshots(),
    hint: messages.presetOldSnapshotsHint({ days }),
    query: 'is:old-snapshot',
    sort: { column: 'snapshot', isDescending: false },
    empty: messages.noOldSnapshots({ days }),
  },
};

/** Returns the conditions of the preset and of the filter. */
export function termsOf({ preset, query }: GuestView): SearchTerm[] {
  return [...parseQuery(guestPresets[preset].query), ...parseQuery(query)];
}

/** Returns the order of a view; `null` is by cluster and VMID. */
export function sortOf({ preset, sort }: GuestView): GuestSort | null {
  return sort ?? guestPresets[preset].sort;
}

/** Returns the view after a click on a column. A second click reverses the order, and a third restores the default. */
export function withNextSort(view: GuestView, columnId: string): GuestView {
  const column = guestColumns.find(({ id }) => id === columnId);
  if (column === undefined) return view;
  const current = sortOf(view);
  const first = column.startsDescending === true;
  if (current?.column !== columnId) return { ...view, sort: { column: columnId, isDescending: first } };
  return {
    ...view,
    sort: current.isDescending === first ? { column: columnId, isDescending: !first } : null,
  };
}
