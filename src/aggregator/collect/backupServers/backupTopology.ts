import { groupBy } from '../../../base/groupBy.ts';
import { isSelfAddress } from '../../../base/selfAddress.ts';
import type { StorageConfig } from '../storage/storageSites.ts';
import { backupServerMessages as messages } from './backupServerMessages.ts';
import { findBestMatches, isSameServer, rateMatch, type ServerAddress } from './matchServer.ts';
import {
  type BackupServerAccess,
  type DatastoreState,
  type Job,
  joinPath,
  namesDatastore,
  type ServerState,
  type Snapshot,
  splitGroupPath,
} from './serverState.ts';

/** Joins the storages of the clusters with the datastores of the backup servers, and those with their copies. */

/** A monitored server. Its state is always the latest one. */
export interface Server {
  readonly access: BackupServerAccess;
  readonly state: ServerState;
}

/** A namespace of a datastore. */
export interface Place {
  /** `undefined` if the server is not monitored. */
  readonly server: Server | undefined;
  readonly address: ServerAddress;
  readonly store: string;
  readonly ns: string;
}

/** A storage of a cluster that is on a backup server. */
export interface StorageUse {
  readonly cluster: string;
  readonly config: StorageConfig;
  readonly place: Place;
}

/** A sync job with both of its ends. */
export interface SyncRoute {
  readonly owner: Server;
  readonly job: Job;
  readonly settings: NonNullable<Job['sync']>;
  readonly source: Place;
  readonly target: Place;
}

/** A place that receives copies from another one. */
export interface CopyPlace {
  readonly place: Place;
  readonly from: Place;
  /** Whether it only keeps the copies of a sync job that was removed. */
  readonly isJobRemoved?: boolean;
  /** Set if no job was ever seen. With `suspected`, the backups there may be those of another cluster. */
  readonly inference?: 'confirmed' | 'suspected';
}

/** A server counts as unreachable after this many failed polls in a row. */
const maxFailures = 2;
/** A listing that is older is not current, as after polling has paused. */
const maxAgeMs = 15 * 60_000;

/** The relations between storages, datastores and sync jobs at one time. */
export class BackupTopology {
  readonly servers: readonly Server[];
  readonly uses: readonly StorageUse[];
  readonly routes: readonly SyncRoute[];
  readonly #formerRoutes: readonly SyncRoute[];
  readonly #usesByCluster: ReadonlyMap<string, readonly StorageUse[]>;
  readonly #isReportedDown: (use: StorageUse) => boolean;
  readonly #copies = new Map<Place, CopyPlace[]>();
  #unexplained: readonly Place[] | undefined;

  /** @param isReportedDown whether a cluster reports its storage as unavailable. */
  constructor(
    servers: readonly Server[],
    storages: ReadonlyMap<string, readonly StorageConfig[]>,
    isReportedDown: (use: StorageUse) => boolean,
  ) {
    this.servers = servers;
    this.#isReportedDown = isReportedDown;
    this.uses = [...storages].flatMap(([cluster, configs]) =>
      configs.flatMap((config) => (config.type === 'pbs' ? this.#toUse(cluster, config) : [])),
    );
    this.#usesByCluster = groupBy(this.uses, ({ cluster }) => cluster);
    this.#formerRoutes = servers.flatMap((server) =>
      server.state.formerSyncs.flatMap(({ job, remotes }) => this.#toRoute(server, job, remotes) ?? []),
    );
    this.routes = servers.flatMap((server) =>
      server.state.jobs.flatMap((job) => this.#toRoute(server, job) ?? []),
    );
  }

  usesOf(cluster: string): readonly StorageUse[] {
    return this.#usesByCluster.get(cluster) ?? [];
  }

  /** Returns every monitored place that copies from this one reach, also through other copies. */
  copiesOf(origin: Place): readonly CopyPlace[] {
    const cached = this.#copies.get(origin);
    if (cached !== undefined) return cached;
    const found: CopyPlace[] = [];
    const queue = [origin];
    for (const routes of [this.routes, [...this.routes, ...this.#formerRoutes]])
      for (const from of queue)
        for (const route of routes) {
          const place = targetOf(route, from);
          // Jobs that copy in a circle would nest namespaces without end.
          if (
            place?.server === undefined ||
            queue.some((known) => isSameDatastore(known, place) && isWithin(place.ns, known.ns))
          )
            continue;
          queue.push(place);
          found.push({ place, from, isJobRemoved: routes !== this.routes });
        }
    for (const place of this.#unexplainedPlaces()) {
      const inference = inferCopy(origin, place);
      if (inference !== null) found.push({ place, from: origin, inference });
    }
    this.#copies.set(origin, found);
    return found;
  }

  /** Whether a place receives backups from anywhere but `from`, so that equal VMIDs may be different guests. */
  isMixed({ place, from, isJobRemoved }: CopyPlace): boolean {
    return [...this.routes, ...(isJobRemoved ? this.#formerRoutes : [])].some((route) => {
      if (!isSameDatastore(route.target, place) || !isWithin(place.ns, route.target.ns)) return false;
      const source = {
        ...route.source,
        ns: joinPath(route.source.ns, relativePath(place.ns, route.target.ns)),
      };
      const exists =
        source.ns === route.source.ns ||
        Object.keys(datastoreOf(source)?.groups ?? { [`${source.ns}/`]: 0 }).some((path) =>
          path.startsWith(`${source.ns}/`),
        );
      return exists && !isSamePlace(source, from) && targetOf(route, source) !== null;
    });
  }

  /** One failed poll is enough if a cluster cannot reach the server either. */
  isUnreachable(server: Server): boolean {
    const { failureCount } = server.state;
    return (
      failureCount >= maxFailures ||
      (failureCount > 0 && this.uses.some((use) => use.place.server === server && this.#isReportedDown(use)))
    );
  }

  /** Whether a server is unreachable without any sign that it is running. */
  isDown(server: Server): boolean {
    return this.isUnreachable(server) && (server.state.outage?.cause ?? 'noResponse') === 'noResponse';
  }

  /** Returns why the known content of a place is not current, or `null` if it is. */
  staleReason(place: Place, nowMs: number): string | null {
    const params = { server: place.server?.access.name ?? '', datastore: place.store };
    if (place.server === undefined) return messages.notMonitored({ server: place.address.host ?? '?' });
    if (this.isUnreachable(place.server))
      return this.isDown(place.server) ? messages.unreachable(params) : messages.datastoreUnavailable(params);
    const datastore = datastoreOf(place);
    if (
      (datastore?.state !== 'ok' && datastore?.state !== 'readOnly') ||
      datastore.visibleNamespaces?.includes(place.ns) === false
    )
      return messages.datastoreUnavailable(params);
    return nowMs - (datastore.listedAtMs ?? 0) > maxAgeMs ? messages.notListedRecently(params) : null;
  }

  /**
   * Returns the test for whether a snapshot was verified on this datastore. If the source of a copy may have the same
   * node and datastore names, only the server's own tasks prove that.
   */
  ownVerificationTest(server: Server, store: string): (snapshot: Snapshot) => boolean {
    const { node, verifications } = server.state;
    const isAmbiguous = this.routes.some(
      ({ source, target }) =>
        target.server === server &&
        target.store === store &&
        source.store === store &&
        source.server !== server &&
        (node === null || (source.server?.state.node ?? node) === node),
    );
    const results = new Map<string | undefined, boolean>();
    return (snapshot) => {
      const upid = snapshot.verification?.upid;
      const isOwn =
        results.get(upid) ??
        (namesDatastore(snapshot, node, store) &&
          (!isAmbiguous ||
            snapshot.verification?.state === 'failed' ||
            verifications.some((task) => task.upid === upid)));
      if (!isAmbiguous) results.set(upid, isOwn);
      return isOwn;
    };
  }

  /** Returns the namespaces with backups that no known storage or sync job writes to. */
  #unexplainedPlaces(): readonly Place[] {
    const targets = [...this.routes, ...this.#formerRoutes].map(({ target }) => target);
    this.#unexplained ??= this.servers
      .flatMap(listPlaces)
      .filter(
        (place) =>
          this.#normalize(place).server === place.server &&
          !this.uses.some((use) => isSamePlace(use.place, place)) &&
          !targets.some((target) => isSameDatastore(target, place) && isWithin(place.ns, target.ns)),
      );
    return this.#unexplained;
  }

  #toUse(cluster: string, config: StorageConfig): StorageUse {
    const address = { ...config, host: config.address };
    const place = { address, store: config.datastore ?? '', ns: config.namespace ?? '' };
    const declared = this.servers.find(({ access }) =>
      access.storages?.includes(`${cluster}/${config.name}`),
    );
    return {
      cluster,
      config,
      place: this.#normalize({ ...place, server: declared ?? this.#findServer(address) }),
    };
  }

  /** Returns `undefined` if different servers match equally well. */
  #findServer(address: ServerAddress): Server | undefined {
    const [first, ...others] = findBestMatches(this.servers, (server) => {
      const own = addressOf(server);
      const interfaces = (server.state.addresses ?? []).map((host) => ({ ...own, host, port: null }));
      // The configured address counts for more, because two sites can use the same private network.
      return (
        rateMatch(own, address) +
        Math.max(0, ...interfaces.map((other) => rateMatch(other, address)), rateMatch(own, address))
      );
    });
    return first && others.every(({ state }) => isSameServer(first.state, state)) ? first : undefined;
  }

  /** If a server is configured several times, a place belongs to the first entry that can list it. */
  #normalize(place: Place): Place {
    const { server } = place;
    if (server === undefined) return place;
    const entries = this.servers
      .filter(({ state }) => isSameServer(server.state, state))
      .map((entry) => ({ ...place, server: entry }))
      .filter(wasListed);
    return entries.find((entry) => entry.server.state.failureCount < maxFailures) ?? entries[0] ?? place;
  }

  #toRoute(owner: Server, job: Job, remotes = owner.state.remotes): SyncRoute | null {
    const { sync: settings } = job;
    if (settings === null) return null;
    const local = { server: owner, address: addressOf(owner), store: job.store, ns: job.ns };
    const remote = remotes.find(({ name }) => name === settings.remote);
    const address = { host: null, port: null, fingerprint: null, instanceId: null, ...remote };
    const isLocal =
      settings.remote === null || (address.fingerprint === null && isSelfAddress(address.host ?? ''));
    const server = isLocal
      ? owner
      : (this.#findServer(address) ??
        this.uses.find(({ place }) => place.server !== undefined && rateMatch(place.address, address) > 0)
          ?.place.server);
    const other = { server, address, store: settings.remoteStore, ns: settings.remoteNs };
    return {
      owner,
      job,
      settings,
      source: this.#normalize(settings.isPush ? local : other),
      target: this.#normalize(settings.isPush ? other : local),
    };
  }
}

function listPlaces(server: Server): Place[] {
  return server.state.datastores.flatMap(({ name: store, groups }) => {
    const namespaces = new Set(Object.keys(groups).map((path) => splitGroupPath(path).ns));
    return [...namespaces].map((ns) => ({ server, address: addressOf(server), store, ns }));
  });
}

/**
 * Looks for the traces of a sync job that was removed before it was seen. One trace is not enough: two clusters can
 * back up the same VMID in the same second, and a past task names only the datastore.
 */
function inferCopy(origin: Place, place: Place): NonNullable<CopyPlace['inference']> | null {
  const hasRunSync = (local: Place, remote: Place): boolean =>
    local.server?.state.pastSyncs.some(
      ({ store, ns, remoteStore }) =>
        store === local.store && isWithin(local.ns, ns) && remoteStore === remote.store,
    ) === true;
  if (isSameDatastore(origin, place)) return null;
  const wasSynced = hasRunSync(place, origin) || hasRunSync(origin, place);
  let hasSameBackup = false;
  for (const [path, { snapshots }] of Object.entries(datastoreOf(place)?.groups ?? {})) {
    const { ns, group } = splitGroupPath(path);
    if (ns !== place.ns) continue;
    const times = new Set(
      datastoreOf(origin)?.groups[joinPath(origin.ns, group)]?.snapshots.map(({ time }) => time),
    );
    hasSameBackup ||= snapshots.some(({ time }) => times.has(time));
  }
  if (wasSynced && hasSameBackup) return 'confirmed';
  return wasSynced || hasSameBackup ? 'suspected' : null;
}

function addressOf({ access, state }: Server): ServerAddress {
  const { host, port } = access;
  return { host, port, fingerprint: state.fingerprint ?? access.fingerprint, instanceId: state.instanceId };
}

/** Returns the last known state of a place's datastore. */
export function datastoreOf({ server, store }: Place): DatastoreState | undefined {
  return server?.state.datastores.find(({ name }) => name === store);
}

/** Returns whether a place was part of the last listing of its datastore. */
export function wasListed(place: Place): boolean {
  const datastore = datastoreOf(place);
  return datastore?.listedAtMs != null && datastore.visibleNamespaces?.includes(place.ns) !== false;
}

/** Returns where a sync job copies the groups of a place, or `null` if it does not. */
export function targetOf({ source, target, settings }: SyncRoute, place: Place): Place | null {
  if (!isSameDatastore(source, place) || !isWithin(place.ns, source.ns)) return null;
  const below = relativePath(place.ns, source.ns);
  const depth = below === '' ? 0 : below.split('/').length;
  return depth > (settings.maxDepth ?? depth) ? null : { ...target, ns: joinPath(target.ns, below) };
}

export function isSamePlace(a: Place, b: Place): boolean {
  return a.ns === b.ns && isSameDatastore(a, b);
}

function isSameDatastore(a: Place, b: Place): boolean {
  return (
    a.store === b.store &&
    a.server === b.server &&
    (a.server !== undefined || rateMatch(a.address, b.address) > 0)
  );
}

/** Returns whether a namespace is `parent` or below it. */
export function isWithin(ns: string, parent: string): boolean {
  return parent === '' || `${ns}/`.startsWith(`${parent}/`);
}

function relativePath(ns: string, parent: string): string {
  return parent === '' ? ns : ns.slice(parent.length + 1);
}
