import type { Ceph, CephCheck, CephPool, CephStatus } from '../../contract/model/ceph.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { cephMessages } from './cephMessages.ts';
import { blocks, continues, type IoVerdict, missing, unknown, worstVerdict } from './ioVerdict.ts';
import { countPgs, type PgCounts } from './pgStates.ts';
import { isUsedByAnyRule, isUsedByRule, survivingCopies } from './survivingCopies.ts';

/** Decides whether a daemon on a host has stopped. The host is `null` if it is unknown. */
export type IsLost = (node: string | null) => boolean;

const noneLost: IsLost = () => false;

/**
 * Judges the I/O of the pools of one Ceph cluster, now and without some nodes. Ceph's overall health is ignored,
 * because it can be just `HEALTH_WARN` even when all I/O hangs.
 */
export class PoolIo {
  readonly #ceph: Ceph;
  readonly #status: CephStatus;
  readonly #pgs: PgCounts | null;
  readonly #copiesNow: ReadonlyMap<CephPool, number | null>;

  constructor(ceph: Ceph, status: CephStatus) {
    this.#ceph = ceph;
    this.#status = status;
    this.#pgs = countPgs(status);
    this.#copiesNow = new Map((ceph.pools ?? []).map((pool) => [pool, this.#copies(pool, noneLost)]));
  }

  /** Returns whether a pool serves I/O now. */
  current(pool: CephPool): IoVerdict {
    const { flags, osdsUp } = this.#status;
    const name = sanitizeName(pool.name);
    if (flags.some((flag) => flag.startsWith('pause'))) return blocks(cephMessages.paused());
    const full = this.#check('POOL_FULL') ?? this.#check('OSD_FULL');
    if (full !== undefined && namesPool(full, pool)) return blocks(cephMessages.poolFull({ pool: name }));
    const pgs = this.#pgs;
    if (pgs !== null && this.#hasInactivePgs(pool, pgs.inactive))
      return blocks(cephMessages.inactivePgs({ pool: name, count: pgs.inactive }));
    if (pgs?.inTransition === 0) return continues;
    // The PG states are inconclusive, so fall back to the number of running OSDs.
    if (pool.minSize !== null && (this.#copiesNow.get(pool) ?? osdsUp ?? pool.minSize) < pool.minSize)
      return blocks(cephMessages.tooFewCopiesNow({ pool: name, needed: pool.minSize }));
    return unknown(pgs === null ? cephMessages.noManager() : cephMessages.pgsInTransition());
  }

  /** Returns whether a pool serves I/O once the OSDs on the lost nodes have stopped. */
  afterFailure(pool: CephPool, isLost: IsLost): IoVerdict {
    return worstVerdict([this.current(pool), this.#afterLoss(pool, isLost)]);
  }

  #afterLoss(pool: CephPool, isLost: IsLost): IoVerdict {
    const ceph = this.#ceph;
    const { size, minSize, rule } = pool;
    const name = sanitizeName(pool.name);
    if (ceph.osds === null) return missing(ceph, 'osds', cephMessages.osdsMissing());
    const stopping = ceph.osds.filter(({ node, up, leaving }) => isLost(node) && up + leaving > 0);
    if (stopping.length === 0) return continues;
    if (size === null || minSize === null) return unknown(cephMessages.sizeMissing({ pool: name }));
    const left = this.#copies(pool, isLost);
    const formatTooFew = pool.type === 'erasure' ? cephMessages.tooFewShards : cephMessages.tooFewCopies;
    if (rule === null && size <= minSize && !this.#status.isStretched && isUsedByAnyRule(stopping, ceph.osds))
      return blocks(formatTooFew({ pool: name, left: size - 1, size, needed: minSize }));
    if (rule === null || left === null)
      return ceph.gaps.some(({ part }) => part === 'crush')
        ? missing(ceph, 'crush', cephMessages.crushMissing())
        : unknown(cephMessages.ruleNotUnderstood({ pool: name, rule: sanitizeName(pool.ruleName ?? '') }));
    if (!stopping.some((group) => isUsedByRule(rule, group))) return continues;
    if (this.#status.flags.includes('nodown')) return blocks(cephMessages.noDownFlag({ pool: name }));
    if (left >= minSize) return left === minSize ? this.#withoutSpareCopy(pool) : continues;
    if (this.#status.isStretched && left > 0) return unknown(cephMessages.stretched({ pool: name }));
    return blocks(formatTooFew({ pool: name, left, size, needed: minSize }));
  }

  /** Judges a pool that needs every remaining copy. Unfinished recovery means that one of them is incomplete. */
  #withoutSpareCopy(pool: CephPool): IoVerdict {
    const pgs = this.#pgs;
    if (pgs === null || pgs.degraded === 0) return continues;
    const check = this.#check('PG_DEGRADED');
    if (check !== undefined && check.listedPgs >= pgs.degraded && !namesPool(check, pool)) return continues;
    // Copies on OSDs that are down have been counted already.
    const explained = this.#pgsOfPools((candidate, copies) => copies < (candidate.size ?? 0));
    if (pgs.recovering === 0 && explained >= pgs.degraded) return continues;
    const params = { pool: sanitizeName(pool.name) };
    // An outdated copy still counts toward min_size. A copy that is being backfilled does not.
    return pgs.undersizedRecovering > 0
      ? blocks(cephMessages.backfillUnfinished(params))
      : { io: 'unsafe', why: cephMessages.recoveryUnfinished(params) };
  }

  /** Ceph counts inactive groups for the whole cluster. They are attributed to every pool that cannot be ruled out. */
  #hasInactivePgs(pool: CephPool, inactive: number): boolean {
    if (inactive === 0) return false;
    const check = this.#check('PG_AVAILABILITY');
    if (check?.pools.includes(pool.name) === true) return true;
    if (check !== undefined && check.listedPgs >= inactive) return namesPool(check, pool);
    const isShort = (candidate: CephPool, copies: number): boolean => copies < (candidate.minSize ?? 0);
    const copies = this.#copiesNow.get(pool) ?? null;
    return copies === null || isShort(pool, copies) || this.#pgsOfPools(isShort) < inactive;
  }

  /** Counts the placement groups of the pools whose current number of copies matches. */
  #pgsOfPools(matches: (pool: CephPool, copies: number) => boolean): number {
    let count = 0;
    for (const [pool, copies] of this.#copiesNow)
      if (copies !== null && matches(pool, copies)) count += pool.pgCount ?? Number.POSITIVE_INFINITY;
    return count;
  }

  #copies({ rule, size }: CephPool, isLost: IsLost): number | null {
    const { osds } = this.#ceph;
    if (osds === null || rule === null || size === null) return null;
    const isRemapping = (this.#pgs?.remapped ?? 0) > 0;
    const tallies = osds.map((group) => {
      const running = group.up + (isRemapping ? group.leaving : 0);
      const alive = isLost(group.node) ? 0 : running;
      return { group, alive, dead: group.down + running - alive };
    });
    return survivingCopies(rule, size, tallies);
  }

  #check(code: string): CephCheck | undefined {
    return this.#status.checks.find((check) => check.code === code);
  }
}

/** Returns whether a check concerns a pool. A check that names no pool concerns all of them. */
export function namesPool({ pools }: CephCheck, { name }: Pick<CephPool, 'name'>): boolean {
  return pools.length === 0 || pools.includes(name);
}
