import { keepCounts } from '../../contract/operate/retention.ts';

/** Proposes a retention that fits a storage. */

const longest = 'keep-last=3,keep-daily=7,keep-weekly=4,keep-monthly=6';
const shortest = 'keep-last=2';

/** The retentions to propose, the longest first. `keep-last` lets a manual backup survive the next run. */
export const proposedRetentions = [
  longest,
  'keep-last=3,keep-daily=4,keep-weekly=4',
  'keep-last=3,keep-weekly=2',
  'keep-last=3',
  shortest,
] as const;

/** The rest is left for the growth of guests, and for other data. */
const usableShare = 0.7;

/** The share of a guest's data that is assumed to differ between two backups on a backup server. */
export const changedShare = 0.05;

/** The space of a job on one storage of one node, or on a shared storage. */
export interface JobSpace {
  /** The size of one backup of each guest. */
  readonly runBytes: number;
  /** The free space, and that of the backups that the retention would replace. */
  readonly availableBytes: number;
  readonly isDeduplicated?: boolean;
}

/** Returns the space that a retention needs at most, or `null` if it has no limit. A run adds a backup before it prunes. */
export function estimateBytes(
  retention: string,
  { runBytes, isDeduplicated }: Omit<JobSpace, 'availableBytes'>,
): number | null {
  const counts = [...keepCounts(retention).values()];
  const share = isDeduplicated ? changedShare : 1;
  return counts.length === 0
    ? null
    : Math.round(runBytes * counts.reduce((sum, count) => sum + count * share, 1));
}

/** Returns the longest retention that fits everywhere, or else the shortest. */
export function proposeRetention(spaces: readonly JobSpace[]): string {
  const fits = (retention: string): boolean =>
    spaces.every((space) => (estimateBytes(retention, space) ?? 0) <= usableShare * space.availableBytes);
  return proposedRetentions.find(fits) ?? shortest;
}
