import type { BackupJobRecord } from './clusterRecords.ts';

/** The guests that a backup job selects on its node. */
export interface BackupSelection {
  readonly vmids: readonly number[];
  readonly all: boolean;
  /** VMIDs excluded from `all`. */
  readonly exclude: readonly number[];
  readonly pool: string | null;
}

/** Returns the selection of a scheduled job. */
export function selectionOfJob({ vmid, all, exclude, pool }: BackupJobRecord): BackupSelection {
  return {
    vmids: parseVmids(vmid),
    all: all === true || exclude !== null,
    exclude: parseVmids(exclude),
    pool,
  };
}

/**
 * Parses the selection from the `vzdump` arguments at the start of a job's log. Returns `null` if they select
 * nothing.
 */
export function parseVzdumpSelection(text: string): BackupSelection | null {
  const words = text.split(' ');
  const values = (option: string): string[] => words.filter((_, index) => words[index - 1] === option);
  const firstOption = words.findIndex((word) => word.startsWith('--'));
  const vmids = parseVmids((firstOption === -1 ? words : words.slice(0, firstOption)).join());
  const exclude = parseVmids(values('--exclude').join());
  const all = values('--all').includes('1') || exclude.length > 0;
  const [pool = null] = values('--pool');
  return vmids.length > 0 || all || pool !== null ? { vmids, all, exclude, pool } : null;
}

/** Returns whether a job includes this guest of its node. */
export function isSelected(
  { vmids, all, exclude, pool }: BackupSelection,
  guest: { readonly vmid: number; readonly pool: string | null },
): boolean {
  if (all) return !exclude.includes(guest.vmid);
  return pool === null ? vmids.includes(guest.vmid) : guest.pool === pool;
}

function parseVmids(text: string | null): number[] {
  return (text?.match(/\d+/g) ?? []).map(Number);
}
