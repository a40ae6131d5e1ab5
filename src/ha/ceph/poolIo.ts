import type {
  Ceph,
  CephCheck,
  CephOsdGroup,
  CephPool,
  CephStatus,
} from '../../contract/model/storage/ceph.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { probabilityOfTooFewCopies } from './blockProbability.ts';
import { cephMessages } from './cephMessages.ts';
import {
  blockingVerdict,
  type IoVerdict,
  ioContinues,
  isBlockExpected,
  missingDataVerdict,
  unknownVerdict,
  verdictForBlockChance,
  worstVerdict,
} from './ioVerdict.ts';
import { countPgs, type PgCounts } from './pgStates.ts';
import { isUsedByAnyRule, isUsedByRule, type OsdTally, survivingCopies } from './survivingCopies.ts';

/** Determines whether a Ceph pool serves I/O, now and after given nodes fail. */

/** Decides whether a daemon on a host has stopped. The host is `null` if it is unknown. */
export type HostLossPredicate = (node: string | null) => boolean;

const noHostLost: HostLossPredicate = () => false;

/**
 * Evaluates the I/O of the pools of one Ceph cluster, now and without some nodes. Ceph's overall health is ignored,
 * because it can be just `HEALTH_WARN` even when all I/O hangs.
 */
export class PoolIo {
  readonly #ceph: Ceph;
  readonly #status: CephStatus;
  readonly #pgs: PgCounts | null;
  readonly #currentCopies: ReadonlyMap<CephPool, number | null>;

  constructor(ceph: Ceph, status: CephStatus) {
    this.#ceph = ceph;
    this.#status = status;
    this.#pgs = countPgs(status);
    this.#currentCopies = new Map((ceph.pools ?? []).map((pool) => [pool, this.#copies(pool, noHostLost)]));
  }

  /** Returns whether a pool serves I/O now. */
  current(pool: CephPool): IoVerdict {
    const { flags, osdsUp } = this.#status;
    const name = sanitizeName(pool.name);
    if (flags.some((flag) => flag.startsWith('pause'))) return blockingVerdict(cephMessages.paused());
    const full = this.#check('POOL_FULL') ?? this.#check('OSD_FULL');
    if (full !== undefined && appliesToPool(full, pool))
      return blockingVerdict(cephMessages.poolFull({ pool: name }));
    const pgs = this.#pgs;
    if (pgs !== null && this.#hasInactivePgs(pool, pgs.inactive))
      return blockingVerdict(cephMessages.inactivePgs({ pool: name, count: pgs.inactive }));
    // The placement group states stand still while the manager is being replaced, but the monitors count the OSDs.
    if (pool.minSize !== null && ((osdsUp ?? pool.minSize) < pool.minSize || this.#lacksFailureDomains(pool)))
      return blockingVerdict(cephMessages.tooFewCopiesNow({ pool: name, needed: pool.minSize }));
    if (pgs?.inTransition === 0) return ioContinues;
    // The PG states are inconclusive, so fall back to the number of copies on running OSDs.
    if (pool.minSize !== null && (this.#currentCopies.get(pool) ?? pool.minSize) < pool.minSize)
      return blockingVerdict(cephMessages.tooFewCopiesNow({ pool: name, needed: pool.minSize }));
    return unknownVerdict(pgs === null ? cephMessages.noManager() : cephMessages.pgsInTransition());
  }

  /** Returns whether a pool serves I/O once the OSDs on the lost nodes have stopped. */
  afterFailure(pool: CephPool, isLost: HostLossPredicate): IoVerdict {
    return worstVerdict([this.current(pool), this.#verdictAfterLoss(pool, isLost)]);
  }

  #verdictAfterLoss(pool: CephPool, isLost: HostLossPredicate): IoVerdict {
    const ceph = this.#ceph;
    const { size, minSize, rule } = pool;
    const name = sanitizeName(pool.name);
    if (ceph.osds === null) return missingDataVerdict(ceph, 'osds', cephMessages.osdsMissing());
    const stopping = ceph.osds.filter(({ node, up, draining }) => isLost(node) && up + draining > 0);
    if (stopping.length === 0) return ioContinues;
    if (size === null || minSize === null) return unknownVerdict(cephMessages.sizeMissing({ pool: name }));
    const left = this.#copies(pool, isLost);
    const formatTooFew = pool.type === 'erasure' ? cephMessages.tooFewShards : cephMessages.tooFewCopies;
    const verdictForChance = (chance: number, reason: string): IoVerdict =>
      verdictForBlockChance(chance, pool.pgCount ?? 1, name, reason);
    if (
      rule === null &&
      size <= minSize &&
      !this.#status.isStretchMode &&
      isUsedByAnyRule(stopping, ceph.osds)
    )
      return verdictForChance(
        chanceOfLostCopy(size, ceph.osds, isLost),
        formatTooFew({ pool: name, left: size - 1, size, needed: minSize }),
      );
    if (rule === null || left === null)
      return ceph.readErrors.some(({ part }) => part === 'crush')
        ? missingDataVerdict(ceph, 'crush', cephMessages.crushMissing())
        : unknownVerdict(
            cephMessages.ruleNotSupported({ pool: name, rule: sanitizeName(pool.ruleName ?? '') }),
          );
    if (!stopping.some((group) => isUsedByRule(rule, group))) return ioContinues;
    if (this.#status.flags.includes('nodown'))
      return verdictForChance(
        chanceOfLostCopy(
          size,
          ceph.osds.filter((group) => isUsedByRule(rule, group)),
          isLost,
        ),
        cephMessages.noDownFlag({ pool: name }),
      );
    const chanceOfTooFew = (copies: number): number => {
      const [now = 0, after = 1] = [noHostLost, isLost].map((lost) =>
        probabilityOfTooFewCopies(rule, copies, minSize, this.#tallies(lost)),
      );
      // A group that already had too few copies would be inactive, which the current verdict covers.
      return now < 1 ? Math.max(0, (after - now) / (1 - now)) : 1;
    };
    if (left >= minSize)
      return left === minSize ? this.#verdictAtMinSize(pool, () => chanceOfTooFew(size - 1)) : ioContinues;
    if (this.#status.isStretchMode && left > 0)
      return unknownVerdict(cephMessages.stretchMode({ pool: name }));
    return verdictForChance(chanceOfTooFew(size), formatTooFew({ pool: name, left, size, needed: minSize }));
  }

  /**
   * Evaluates a pool that needs every remaining copy. Unfinished recovery means that one of them is incomplete.
   *
   * @param chanceIfUndersized returns the chance that a group that lacks a copy will have too few.
   */
  #verdictAtMinSize(pool: CephPool, chanceIfUndersized: () => number): IoVerdict {
    const pgs = this.#pgs;
    if (pgs === null || pgs.degraded === 0) return ioContinues;
    const check = this.#check('PG_DEGRADED');
    if (check !== undefined && check.listedPgs >= pgs.degraded && !appliesToPool(check, pool))
      return ioContinues;
    // Ignore degraded groups that are explained by down OSDs, because the count of surviving copies covers them.
    const expectedDegraded = this.#countPgsInPools((candidate, copies) => copies < (candidate.size ?? 0));
    if (pgs.recovering === 0 && expectedDegraded >= pgs.degraded) return ioContinues;
    const params = { pool: sanitizeName(pool.name) };
    // An outdated copy still counts toward min_size. A copy that is being backfilled does not. Proxmox does not show
    // which OSD has it, and `cmd-safety` takes one OSD at a time and has one result for all pools.
    const recovering: IoVerdict = { io: 'unsafe', reason: cephMessages.recoveryUnfinished(params) };
    if (pgs.undersizedRecovering === 0) return recovering;
    // Ceph counts these groups for the whole cluster, so the pool is assumed to have its share of them.
    const count = (pgs.undersizedRecovering * (pool.pgCount ?? 1)) / pgs.total;
    const verdict = verdictForBlockChance(
      chanceIfUndersized(),
      count,
      params.pool,
      cephMessages.backfillUnfinished(params),
    );
    return isBlockExpected(verdict) ? verdict : recovering;
  }

  /** Whether no placement of a group can reach `min_size`, as when the OSDs of only one host are up. */
  #lacksFailureDomains(pool: CephPool): boolean {
    const { rule, size, minSize } = pool;
    if (rule === null || size === null || minSize === null || this.#status.isStretchMode) return false;
    if ((this.#currentCopies.get(pool) ?? minSize) >= minSize) return false;
    const hasDownOsds =
      this.#ceph.osds?.some((group) => group.down > 0 && isUsedByRule(rule, group)) === true;
    return hasDownOsds && probabilityOfTooFewCopies(rule, size, minSize, this.#tallies(noHostLost)) > 0.999;
  }

  /** Ceph counts inactive groups for the whole cluster. They are attributed to every pool that cannot be ruled out. */
  #hasInactivePgs(pool: CephPool, inactive: number): boolean {
    if (inactive === 0) return false;
    const check = this.#check('PG_AVAILABILITY');
    if (check?.pools.includes(pool.name) === true) return true;
    if (check !== undefined && check.listedPgs >= inactive) return appliesToPool(check, pool);
    const isBelowMinSize = (candidate: CephPool, copies: number): boolean =>
      copies < (candidate.minSize ?? 0);
    const copies = this.#currentCopies.get(pool) ?? null;
    return (
      copies === null || isBelowMinSize(pool, copies) || this.#countPgsInPools(isBelowMinSize) < inactive
    );
  }

  /** Counts the placement groups of the pools whose current number of copies matches. */
  #countPgsInPools(matches: (pool: CephPool, copies: number) => boolean): number {
    let count = 0;
    for (const [pool, copies] of this.#currentCopies)
      if (copies !== null && matches(pool, copies)) count += pool.pgCount ?? Number.POSITIVE_INFINITY;
    return count;
  }

  #copies({ rule, size }: CephPool, isLost: HostLossPredicate): number | null {
    if (this.#ceph.osds === null || rule === null || size === null) return null;
    return survivingCopies(rule, size, this.#tallies(isLost));
  }

  #tallies(isLost: HostLossPredicate): OsdTally[] {
    const isRemapping = (this.#pgs?.remapped ?? 0) > 0;
    return (this.#ceph.osds ?? []).map((group) => {
      const running = group.up + (isRemapping ? group.draining : 0);
      const alive = isLost(group.node) ? 0 : running;
      return { group, alive, dead: group.down + running - alive };
    });
  }

  #check(code: string): CephCheck | undefined {
    return this.#status.checks.find((check) => check.code === code);
  }
}

/** Returns a lower estimate of the chance that a placement group has one of its copies on a lost node. */
function chanceOfLostCopy(size: number, osds: readonly CephOsdGroup[], isLost: HostLossPredicate): number {
  const count = (groups: readonly CephOsdGroup[]): number =>
    groups.reduce((sum, { up, draining }) => sum + up + draining, 0);
  return 1 - (count(osds.filter(({ node }) => !isLost(node))) / count(osds)) ** size;
}

/** Returns whether a check concerns a pool. A check that names no pool concerns all of them. */
export function appliesToPool({ pools }: CephCheck, { name }: Pick<CephPool, 'name'>): boolean {
  return pools.length === 0 || pools.includes(name);
}
