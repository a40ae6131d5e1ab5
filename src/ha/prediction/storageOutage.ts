import { sidLabel } from '../../contract/guestName.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { OutageCheck, OutageRisk } from '../../contract/model/nodeOutage.ts';
import type { CephPrediction, CephStorage, FrozenGuest } from '../../contract/model/storage/ceph.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import { categoryOf } from '../ceph/cephChecks.ts';
import { cephIoOf } from '../ceph/cephIo.ts';
import { isBlockExpected, reasonsFor, worstVerdict } from '../ceph/ioVerdict.ts';
import { formatNames, sanitizeName } from '../checks/formatNames.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { sidOf } from './guestIds.ts';
import { storageOutageMessages } from './predictionMessages.ts';
import { outageRiskMessages } from './readinessMessages.ts';

/** Predicts how stopping nodes affects Ceph and the guests that use it. HA itself does not check storage. */

/** The effect of stopping a set of nodes on Ceph storages. */
export interface StorageOutage {
  /** `null` if no running guest uses Ceph. */
  readonly ceph: CephPrediction | null;
  readonly frozen: FrozenGuest[];
  /** One sentence for each missing input. */
  readonly caveats: readonly string[];
}

const noOutage: StorageOutage = { ceph: null, frozen: [], caveats: [] };

type Snapshot = Pick<ClusterSnapshot, 'cluster' | 'nodes' | 'guests'>;

/**
 * Prepares a snapshot once, and returns a function that predicts the outage for any set of nodes. Nodes that are
 * offline count as stopped, because Ceph takes about 20 seconds to notice them. `migratedSids` lists the guests
 * that leave those nodes first. They keep running, so they can freeze too.
 */
export function createOutagePredictor({
  cluster: { ceph },
  nodes,
  guests,
}: Snapshot): (stoppedNodes: Iterable<string>, migratedSids?: ReadonlySet<string>) => StorageOutage {
  if (ceph === null) return () => noOutage;
  const offline = nodes.filter(({ online }) => online === false).map(({ name }) => name);
  // An HA guest counts even while it is down, because HA may be about to start it.
  const relevantGuests = guests.filter((guest) => isRunning(guest) || guest.haManaged === 'managed');
  const usedNames = new Set(
    relevantGuests.flatMap(({ localResources }) => localResources?.storages.map(({ name }) => name) ?? []),
  );
  const guestsWithoutConfig = relevantGuests.filter(({ localResources }) => localResources === null);
  const usedStorages = ceph.storages.filter(
    ({ name, holdsDisks }) => usedNames.has(name) || (holdsDisks && guestsWithoutConfig.length > 0),
  );
  if (usedStorages.length === 0) return () => noOutage;
  return (stoppedNodes, migratedSids) => {
    const offlineNodes = new Set([...offline, ...stoppedNodes]);
    const verdicts = usedStorages.map((storage) => ({
      storage,
      ...cephIoOf(ceph).afterFailure(storage, offlineNodes),
    }));
    const blockedStorages = verdicts.filter(({ io }) => io === 'blocks').map(({ storage }) => storage);
    const isRemaining = (guest: Guest): boolean =>
      isRunning(guest) && (!offlineNodes.has(guest.node ?? '') || migratedSids?.has(sidOf(guest)) === true);
    const uncertainCount = blockedStorages.some(({ holdsDisks }) => holdsDisks)
      ? guestsWithoutConfig.filter(isRemaining).length
      : 0;
    const likelyBlockedStorages = verdicts
      .filter((verdict) => verdict.io !== 'blocks' && isBlockExpected(verdict))
      .map(({ storage }) => storage);
    const guestsFrozenBy = (storages: readonly CephStorage[]): FrozenGuest[] =>
      storages.length === 0 ? [] : frozenGuests(relevantGuests.filter(isRemaining), storages);
    return {
      ceph: {
        io: worstVerdict(verdicts).io,
        storages: verdicts.map(({ storage, ...verdict }) => ({ name: storage.name, ...verdict })),
      },
      frozen: guestsFrozenBy(blockedStorages),
      caveats: [
        ...new Set(verdicts.flatMap(({ io, reason }) => (io === 'blocks' ? [] : (reason ?? [])))),
        ...describeFrozen(guestsFrozenBy(likelyBlockedStorages), storageOutageMessages.guestsProbablyFreeze),
        ...(uncertainCount === 0
          ? []
          : [storageOutageMessages.guestFreezeUnknown({ count: uncertainCount })]),
      ],
    };
  };
}

function isRunning({ status, template }: Guest): boolean {
  return !template && status !== 'stopped';
}

function frozenGuests(guests: readonly Guest[], blockedStorages: readonly CephStorage[]): FrozenGuest[] {
  const names = new Set(blockedStorages.map(({ name }) => name));
  return [...guests]
    .sort((a, b) => a.vmid - b.vmid)
    .flatMap((guest) => {
      // ISO images and cloud-init drives are needed to start a guest, but not to keep it running.
      const disk = guest.localResources?.storages.find(
        ({ name, use }) => names.has(name) && use !== 'file' && use !== 'cloudInit',
      );
      return disk === undefined
        ? []
        : { sid: sidOf(guest), name: guest.name, node: guest.node, storage: disk.name };
    });
}

/** Corrects the outcome of a resource that HA would start on a storage that blocks or may block. */
export function applyOutage(
  outcome: ResourceOutcome,
  guest: Guest | undefined,
  { ceph }: StorageOutage,
): ResourceOutcome {
  const isStarted = outcome.outcome === 'recovers' || (outcome.outcome === 'unknown' && outcome.to !== null);
  if (ceph === null || ceph.io === 'continues' || !isStarted) return outcome;
  const guestStorages = ceph.storages.filter(({ name }) =>
    guest?.localResources?.storages.some((guestStorage) => guestStorage.name === name),
  );
  const worst = worstVerdict(guestStorages);
  const { io } = worst;
  const cause = guestStorages.find((storage) => storage === worst);
  if (cause === undefined || io === 'continues') return outcome;
  const params = { storage: sanitizeName(cause.name), reason: cause.reason ?? '' };
  if (io === 'blocks')
    return { ...outcome, outcome: 'fails', reason: storageOutageMessages.storageBlocks(params) };
  return outcome.outcome === 'unknown'
    ? outcome
    : { ...outcome, outcome: 'unknown', reason: storageOutageMessages.storageUncertain(params) };
}

/** Joins lists of frozen guests. A guest keeps its first cause. */
export function mergeFrozen(first: readonly FrozenGuest[], second: readonly FrozenGuest[]): FrozenGuest[] {
  const listed = new Set(first.map(({ sid }) => sid));
  return [...first, ...second.filter(({ sid }) => !listed.has(sid))];
}

/** Returns a sentence that lists the guests that will freeze, or an empty array if there are none. */
export function describeFrozen(
  frozen: readonly FrozenGuest[],
  format: (params: { count: number; guests: string }) => string = storageOutageMessages.guestsFreeze,
): string[] {
  if (frozen.length === 0) return [];
  const guests = formatNames(frozen.map(({ sid, name }) => sidLabel(sid, name)));
  return [format({ count: frozen.length, guests })];
}

/** The reasons not to power off a node, as complete sentences. */
export interface PowerOffConcerns {
  readonly blockers: readonly string[];
  readonly uncertainties: readonly string[];
  readonly warnings: readonly string[];
}

/** Sorts the risks of powering off a drained node by severity, and adds the guests that will freeze. */
export function powerOffConcerns(
  { cluster }: Pick<Snapshot, 'cluster'>,
  { node, risks }: Pick<OutageCheck, 'node' | 'risks'>,
  frozen: readonly FrozenGuest[],
): PowerOffConcerns {
  const hasDaemons = [cluster.ceph?.monitors, cluster.ceph?.osds].some((daemons) =>
    daemons?.some((daemon) => daemon.node === node),
  );
  // Outgoing migrations are part of the drain.
  const remaining = risks.filter(({ code }) => code !== outageRiskMessages.outgoingMigration.code);
  const textOf = ({ text }: OutageRisk): string => text;
  return {
    blockers: [...remaining.filter(({ certain }) => certain).map(textOf), ...describeFrozen(frozen)],
    uncertainties: remaining.filter(({ certain }) => !certain).map(textOf),
    warnings:
      hasDaemons &&
      cluster.ceph?.status?.checks.some(
        (check) => check.severity === 'error' && !check.isMuted && categoryOf(check) !== 'security',
      )
        ? [storageOutageMessages.hasErrors({ node: sanitizeName(node) })]
        : [],
  };
}

/**
 * Returns every concern and caveat about powering off a node, most severe first.
 *
 * @param migratedSids the IDs of the guests that leave the node first.
 */
export function powerOffWarnings(
  snapshot: Snapshot,
  check: Omit<OutageCheck, 'quorum'>,
  migratedSids?: ReadonlySet<string>,
): string[] {
  const outage = createOutagePredictor(snapshot)([check.node, ...check.shuttingDownNodes], migratedSids);
  const { blockers, uncertainties, warnings } = powerOffConcerns(snapshot, check, outage.frozen);
  return [...blockers, ...uncertainties, ...warnings, ...reasonsFor(outage.ceph, 'continues')];
}
