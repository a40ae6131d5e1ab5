import type { BackupJobRecord } from './clusterRecords.ts';

/** Determines which guests a backup job includes. */

/** The guests that a backup job selects on its node. Equal selections are deeply equal. */
export interface BackupSelection {
  readonly vmids: readonly number[];
  readonly all: boolean;
  /** VMIDs excluded from `all`. */
  readonly exclude: readonly number[];
  readonly pool: string | null;
}

/** The arguments of `vzdump` that identify a job. */
export interface BackupCommand {
  /** `null` if the arguments select nothing. */
  readonly selection: BackupSelection | null;
  /** `null` for the node's default. */
  readonly storage: string | null;
  /** Only some versions of Proxmox log the job's ID. */
  readonly jobId: string | null;
}

/** Returns the selection of a scheduled job. A pool takes precedence over VMIDs, and VMIDs over `all`. */
export function selectionOfJob({
  vmid,
  all,
  exclude,
  pool,
}: Pick<BackupJobRecord, 'vmid' | 'all' | 'exclude' | 'pool'>): BackupSelection {
  const vmids = pool ? [] : parseVmids(vmid);
  const selectsAll = !pool && vmids.length === 0 && (all === true || Boolean(exclude));
  return { vmids, all: selectsAll, exclude: selectsAll ? parseVmids(exclude) : [], pool: pool || null };
}

/** Parses the shell-quoted `vzdump` arguments at the start of a task's log. */
export function parseVzdumpCommand(text: string): BackupCommand {
  const words: string[] = text.match(/(?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+/g) ?? [];
  const option = (name: string): string | null =>
    words
      .filter((_, index) => words[index - 1] === `--${name}`)
      .join()
      .replaceAll("'", '') || null;
  const firstOption = words.findIndex((word) => word.startsWith('--'));
  const selection = selectionOfJob({
    vmid: (firstOption === -1 ? words : words.slice(0, firstOption)).join(),
    all: option('all') === '1',
    exclude: option('exclude'),
    pool: option('pool'),
  });
  const isEmpty = selection.vmids.length === 0 && !selection.all && selection.pool === null;
  return { selection: isEmpty ? null : selection, storage: option('storage'), jobId: option('job-id') };
}

/** Returns whether a job includes this guest of its node. */
export function isSelected(
  { vmids, all, exclude, pool }: BackupSelection,
  guest: { readonly vmid: number; readonly pool: string | null },
): boolean {
  if (all) return !exclude.includes(guest.vmid);
  return pool === null ? vmids.includes(guest.vmid) : guest.pool === pool;
}

/**
 * Returns the one field that takes guests out of a job with a list or for all guests; `null` for the job of a pool, and
 * if its list would be empty. Proxmox supports neither.
 */
export function selectionWithout(
  job: Parameters<typeof selectionOfJob>[0],
  removed: readonly number[],
): { readonly vmid: string } | { readonly exclude: string } | null {
  const { all, exclude, vmids } = selectionOfJob(job);
  if (all) return { exclude: [...new Set([...exclude, ...removed])].join() };
  const others = vmids.filter((vmid) => !removed.includes(vmid));
  return others.length === 0 ? null : { vmid: others.join() };
}

function parseVmids(text: string | null): number[] {
  return [...new Set(text?.match(/\d+/g))].map(Number).sort((a, b) => a - b);
}
