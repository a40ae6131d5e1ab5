import type { Ceph, CephPool, CephStorage } from '../../contract/model/storage/ceph.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { categoryOf } from './cephChecks.ts';
import { cephMessages } from './cephMessages.ts';
import {
  blockingVerdict,
  explainMissingStatus,
  type IoVerdict,
  ioContinues,
  missingDataVerdict,
  unknownVerdict,
  worstVerdict,
} from './ioVerdict.ts';
import { countPgs } from './pgStates.ts';
import { appliesToPool, type HostLossPredicate, PoolIo } from './poolIo.ts';

/** Predicts whether I/O on Ceph storages continues when nodes fail. */

/** The checks that Ceph raises while a CephFS has a rank without a metadata server. */
const filesystemDownChecks: ReadonlySet<string> = new Set(['MDS_ALL_DOWN', 'FS_WITH_FAILED_MDS']);

/** A placeholder for a storage's pools while the pool list is unavailable. */
const placeholderPool: CephPool = {
  name: '?',
  type: 'unknown',
  size: null,
  minSize: null,
  pgCount: null,
  applications: [],
  ruleName: null,
  rule: null,
};

const models = new WeakMap<Ceph, CephIo>();

/** Returns the I/O model of a Ceph record. It is built once per record. */
export function cephIoOf(ceph: Ceph): CephIo {
  const model = models.get(ceph) ?? new CephIo(ceph);
  models.set(ceph, model);
  return model;
}

/** Determines whether the storages of a Ceph cluster serve I/O, now and without a set of nodes. */
export class CephIo {
  readonly #ceph: Ceph;
  readonly #pools: PoolIo | null;
  readonly #dependencyCache = new Map<string, boolean>();

  constructor(ceph: Ceph) {
    this.#ceph = ceph;
    this.#pools = ceph.status === null ? null : new PoolIo(ceph, ceph.status);
  }

  /**
   * Returns whether a storage serves I/O now. If Ceph is not responding, a storage that was blocked in the last status
   * is assumed to be blocked still.
   */
  current(storage: CephStorage, offline: ReadonlySet<string>): IoVerdict {
    if (storage.isExternal === true) return unknownVerdict(externalCaveat(storage));
    const missingStatusReason = explainMissingStatus(this.#ceph);
    const reported = this.#storageVerdict(storage, (pools, pool) => pools.current(pool));
    if (missingStatusReason === null) return reported;
    if (this.hasLostMonitorQuorum(offline))
      return blockingVerdict(
        cephMessages.monitorsHaveNoQuorum(this.#countMonitors((node) => offline.has(node ?? ''))),
      );
    return worstVerdict([unknownVerdict(missingStatusReason), reported]);
  }

  /** Returns whether Ceph is not responding while too many of its monitors are on these nodes. */
  hasLostMonitorQuorum(offline: ReadonlySet<string>): boolean {
    const { total, left, needed } = this.#countMonitors((node) => offline.has(node ?? ''));
    return this.#ceph.state === 'failed' && total > 0 && left < needed;
  }

  /** Returns whether a storage serves I/O without these nodes. Pass the nodes that are already offline too. */
  afterFailure(storage: CephStorage, lost: ReadonlySet<string>): IoVerdict {
    const verdict = this.redundancyAfterFailure(storage, lost);
    const isInternalAndSafe = verdict.io === 'continues' && storage.isExternal !== true;
    const reason = isInternalAndSafe ? explainUnknownProblem(this.#ceph) : null;
    return reason === null ? verdict : unknownVerdict(reason);
  }

  /** Like {@link afterFailure}, but ignores health checks that this version cannot interpret. */
  redundancyAfterFailure(storage: CephStorage, lost: ReadonlySet<string>): IoVerdict {
    if (storage.isExternal === true) return { io: 'continues', reason: externalCaveat(storage) };
    const bestCase = this.#verdictAfterLoss(storage, (node) => node !== null && lost.has(node));
    const { monitors, osds, metadataServers } = this.#ceph;
    const hasUnknownHost = [monitors, osds, metadataServers].some((daemons) =>
      daemons?.some(({ node }) => node === null),
    );
    if (bestCase.io !== 'continues') return bestCase;
    if (
      hasUnknownHost &&
      this.#verdictAfterLoss(storage, (node) => node === null || lost.has(node)).io !== 'continues'
    )
      return unknownVerdict(cephMessages.hostsUnknown());
    return ioContinues;
  }

  /** Returns whether guest disks would block or be unsafe without these nodes. */
  dependsOnNodes(nodes: readonly string[]): boolean {
    const key = JSON.stringify(nodes);
    const lost = new Set(nodes);
    const result =
      this.#dependencyCache.get(key) ??
      this.#ceph.storages.some(
        (storage) => storage.holdsDisks && ['blocks', 'unsafe'].includes(this.afterFailure(storage, lost).io),
      );
    this.#dependencyCache.set(key, result);
    return result;
  }

  /** Returns whether Ceph has a problem now, or cannot tolerate losing one of these nodes. */
  putsGuestsAtRisk(nodes: Iterable<string>): boolean {
    const { state, status, storages } = this.#ceph;
    if (!storages.some(({ holdsDisks, isExternal }) => holdsDisks && isExternal !== true)) return false;
    if (state === 'failed') return true;
    if (status === null) return false;
    const isUnclean = status.pgs?.some(({ state }) => !state.startsWith('active+clean')) ?? true;
    return (
      status.health !== 'ok' ||
      status.osdsUp !== status.osdCount ||
      isUnclean ||
      [...nodes].some((node) => this.dependsOnNodes([node]))
    );
  }

  #verdictAfterLoss(storage: CephStorage, isLost: HostLossPredicate): IoVerdict {
    const missingStatusReason = explainMissingStatus(this.#ceph);
    return worstVerdict([
      ...(missingStatusReason === null ? [] : [unknownVerdict(missingStatusReason)]),
      this.#monitorVerdict(isLost),
      this.#storageVerdict(storage, (pools, pool) => pools.afterFailure(pool, isLost)),
      storage.type === 'cephfs' ? this.#metadataServerVerdict(isLost) : ioContinues,
    ]);
  }

  /** Combines the verdicts of the pools that a storage needs. */
  #storageVerdict(
    storage: CephStorage,
    evaluatePool: (pools: PoolIo, pool: CephPool) => IoVerdict,
  ): IoVerdict {
    const ceph = this.#ceph;
    const pools = this.#pools;
    if (pools === null) return unknownVerdict(cephMessages.notLoaded());
    if (storage.type === 'cephfs' && this.#isFilesystemDown(storage))
      return blockingVerdict(cephMessages.filesystemDown());
    if (ceph.pools === null) return this.#verdictFromStatusOnly(storage, pools);
    if (storage.pools !== null)
      return worstVerdict(
        storage.pools.map((name) => {
          const pool = ceph.pools?.find((candidate) => candidate.name === name);
          return pool === undefined
            ? unknownVerdict(cephMessages.poolMissing({ pool: sanitizeName(name) }))
            : evaluatePool(pools, pool);
        }),
      );
    // It is unknown which of these pools the storage uses, so the verdict is certain only if they all agree.
    const verdicts = ceph.pools
      .filter(({ applications }) => applications.length === 0 || applications.includes(storage.type))
      .map((pool) => evaluatePool(pools, pool));
    const worst = worstVerdict(verdicts);
    if (verdicts.length > 0 && verdicts.every(({ io }) => io === worst.io)) return worst;
    const part = storage.isExternal === null ? 'storages' : 'filesystems';
    return missingDataVerdict(
      ceph,
      part,
      cephMessages.storagesMissing({ storage: sanitizeName(storage.name) }),
    );
  }

  /** The status alone can show that a storage blocks, but not that it is safe. */
  #verdictFromStatusOnly(storage: CephStorage, pools: PoolIo): IoVerdict {
    const { status } = this.#ceph;
    const hasStates = status !== null && countPgs(status) !== null;
    return worstVerdict([
      missingDataVerdict(
        this.#ceph,
        'pools',
        hasStates ? cephMessages.poolsMissing() : cephMessages.noManager(),
      ),
      ...(storage.pools ?? [storage.name]).map((name) => pools.current({ ...placeholderPool, name })),
    ]);
  }

  #isFilesystemDown({ pools }: CephStorage): boolean {
    return (this.#ceph.status?.checks ?? []).some(
      (check) =>
        filesystemDownChecks.has(check.code) &&
        (pools?.some((name) => appliesToPool(check, { name })) ?? true),
    );
  }

  /** The monitors need a majority of their own. Corosync's votes and its quorum device do not count. */
  #countMonitors(isLost: HostLossPredicate): {
    readonly total: number;
    readonly left: number;
    readonly needed: number;
  } {
    const monitors = this.#ceph.monitors ?? [];
    return {
      total: monitors.length,
      left: monitors.filter(({ node, isInQuorum }) => isInQuorum !== false && !isLost(node)).length,
      needed: Math.floor(monitors.length / 2) + 1,
    };
  }

  #monitorVerdict(isLost: HostLossPredicate): IoVerdict {
    const counts = this.#countMonitors(isLost);
    if (counts.total > 0 && counts.left < counts.needed)
      return blockingVerdict(cephMessages.monitorsLoseQuorum(counts));
    return counts.total === 0 || this.#ceph.monitors?.some(({ isInQuorum }) => isInQuorum === null)
      ? missingDataVerdict(this.#ceph, 'monitors', cephMessages.monitorsMissing())
      : ioContinues;
  }

  #metadataServerVerdict(isLost: HostLossPredicate): IoVerdict {
    const servers = this.#ceph.metadataServers;
    if (servers === null)
      return missingDataVerdict(this.#ceph, 'metadataServers', cephMessages.metadataServersMissing());
    const ranks = servers.filter(({ isStandby }) => !isStandby).length;
    return servers.filter(({ node }) => !isLost(node)).length < ranks
      ? blockingVerdict(cephMessages.noStandbyMetadataServer())
      : ioContinues;
  }
}

/** Describes a problem that Ceph reports and this version cannot interpret. Returns `null` if there is none. */
export function explainUnknownProblem({ status }: Ceph): string | null {
  if (status === null || status.health === 'ok') return null;
  if (status.checks.length === 0) return cephMessages.unexplainedHealth();
  const check = status.checks.find((candidate) => !candidate.isMuted && categoryOf(candidate) === 'unknown');
  return check === undefined ? null : cephMessages.unknownCheck({ code: sanitizeName(check.code) });
}

function externalCaveat({ name }: CephStorage): string {
  return cephMessages.external({ storage: sanitizeName(name) });
}
