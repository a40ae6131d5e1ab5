import type { CephStatus } from '../../contract/model/storage/ceph.ts';

/** Counts Ceph's placement groups by the conditions that affect I/O. */

/** The number of placement groups in each condition that matters for I/O. */
export interface PgCounts {
  readonly total: number;
  /** Groups that do not serve I/O. */
  readonly inactive: number;
  /** Groups that are inactive for a reason that normally passes within seconds. */
  readonly inTransition: number;
  /** Groups with missing or outdated copies. */
  readonly degraded: number;
  /** The degraded groups that Ceph is repairing or waiting to repair. */
  readonly recovering: number;
  /** The recovering groups that have fewer OSDs than the pool's size. */
  readonly undersizedRecovering: number;
  /** Groups that are stored on OSDs other than those that CRUSH selects. */
  readonly remapped: number;
}

const blockingState = /down|incomplete|unfound/;
/**
 * An active group is `stale` from the moment its primary OSD stops until the next one reports. In `wait` and `laggy`,
 * it pauses I/O until a read lease has expired or was renewed.
 */
const pausedState = /(^|\+)(stale|wait|laggy)(\+|$)/;
const transitionalState = /peering|activating|creating|unknown/;

/** Ceph raises these checks once a transition has lasted too long. */
const stuckChecks: ReadonlySet<string> = new Set(['PG_AVAILABILITY', 'SLOW_OPS']);

/** Classifies the placement groups. Returns `null` if their states are not current. */
export function countPgs({ pgs, checks }: CephStatus): PgCounts | null {
  if (pgs === null) return null;
  const count = (matches: (state: string) => boolean): number =>
    pgs.reduce((sum, row) => sum + (matches(row.state) ? row.count : 0), 0);
  const isStuck = checks.some(({ code }) => stuckChecks.has(code));
  const isServing = (state: string): boolean =>
    state.split('+').includes('active') && !blockingState.test(state) && !pausedState.test(state);
  const isInTransition = (state: string): boolean =>
    !isStuck &&
    !isServing(state) &&
    !blockingState.test(state) &&
    (transitionalState.test(state) || (pausedState.test(state) && !state.includes('peered')));
  const isDegraded = (state: string): boolean => /degraded|undersized/.test(state);
  const isRecovering = (state: string): boolean => isDegraded(state) && /recover|backfill/.test(state);
  return {
    total: count(() => true),
    inactive: count((state) => !isServing(state) && !isInTransition(state)),
    inTransition: count(isInTransition),
    degraded: count(isDegraded),
    recovering: count(isRecovering),
    undersizedRecovering: count((state) => isRecovering(state) && state.includes('undersized')),
    remapped: count((state) => state.includes('remapped')),
  };
}
