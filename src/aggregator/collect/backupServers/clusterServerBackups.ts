import type { BackupListing, ListedBackup } from '../backups/backupListing.ts';
import { backupKindOf } from '../backups/backupListing.ts';
import type { ServerBackups, ServerListing, SyncedListing } from '../backups/serverBackups.ts';
import {
  type BackupTopology,
  type CopyPlace,
  datastoreOf,
  isSamePlace,
  type Place,
  type StorageUse,
  targetOf,
} from './backupTopology.ts';
import { copyKey } from './missingCopies.ts';
import { type Group, joinPath, type Snapshot } from './serverState.ts';

export interface ClusterServerBackupsOptions {
  readonly topology: BackupTopology;
  readonly cluster: string;
  /** The time since which a copy is behind, by {@link copyKey}. */
  readonly behindSinceMs: ReadonlyMap<string, number>;
  /** Returns whether a cluster has, or may have, a guest with this VMID. */
  readonly mayHaveGuest: (cluster: string, vmid: number) => boolean;
  readonly now: () => number;
}

interface Source extends StorageUse {
  /** The storages of other clusters in the same place. */
  readonly neighbors: readonly StorageUse[];
  readonly copies: readonly (CopyPlace & { readonly isMixed: boolean })[];
}

const groupTypes = ['vm', 'ct'] as const;

/** Selects the backups of one cluster from the servers. A backup records no cluster, so its place and owner decide. */
export class ClusterServerBackups implements ServerBackups {
  readonly servers: readonly string[];
  readonly #options: ClusterServerBackupsOptions;
  readonly #sources: ReadonlyMap<string, Source>;
  /** By group and storage, because each evaluation of the cluster lists every guest several times. */
  readonly #volumes = new WeakMap<Group, Map<string, ListedBackup[]>>();

  constructor(options: ClusterServerBackupsOptions) {
    const { topology, cluster } = options;
    this.#options = options;
    const othersIn = (place: Place) =>
      topology.uses.filter((other) => other.cluster !== cluster && isSamePlace(other.place, place));
    const unmonitoredCopiesOf = (from: Place): CopyPlace[] =>
      topology.routes.flatMap((route) => {
        const place = targetOf(route, from);
        return place === null || place.server !== undefined ? [] : { place, from };
      });
    const sources = topology.usesOf(cluster).map((use) => ({
      ...use,
      neighbors: othersIn(use.place),
      copies: [...topology.copiesOf(use.place), ...unmonitoredCopiesOf(use.place)].map((copy) => ({
        ...copy,
        isMixed: topology.isMixed(copy) || othersIn(copy.place).length > 0,
      })),
    }));
    this.#sources = new Map(sources.map((source) => [source.config.name, source]));
    const places = sources.flatMap(({ place, copies }) => [place, ...copies.map((copy) => copy.place)]);
    this.servers = [...new Set(places.flatMap(({ server }) => server?.access.name ?? []))];
  }

  placeOf(storage: string): ReturnType<ServerBackups['placeOf']> {
    const place = this.#sources.get(storage)?.place;
    return place?.server === undefined ? null : describePlace(place);
  }

  covers(storage: string, vmid: number): boolean {
    const source = this.#sources.get(storage);
    return (
      source?.place.server !== undefined &&
      this.#isOwner(source, vmid) &&
      this.#options.topology.staleReason(source.place, this.#options.now()) === null
    );
  }

  listingOf(storage: string, vmid: number): ServerListing | null {
    const source = this.#sources.get(storage);
    return source !== undefined && this.#isOwner(source, vmid)
      ? this.#list(source, source.place, vmid)
      : null;
  }

  vmidsOn(storage: string): number[] {
    const place = this.#sources.get(storage)?.place;
    if (place === undefined) return [];
    return Object.keys(datastoreOf(place)?.groups ?? {}).flatMap((path) => {
      const [group = '', vmid] = /(?:vm|ct)\/(\d+)$/.exec(path) ?? [];
      return vmid !== undefined && path === joinPath(place.ns, group) ? Number(vmid) : [];
    });
  }

  correct(listing: BackupListing, vmid: number): BackupListing {
    const source = this.#sources.get(listing.storage);
    const known = source && this.#list(source, source.place, vmid);
    if (known == null) return listing;
    const volumes = listing.volumes.map((volume): ListedBackup => {
      const match = known.listing.volumes.find(
        (other) => other.ctime === volume.ctime && other.subtype === backupKindOf(volume),
      );
      // The storage's list can be the newer one.
      if (match === undefined || volume.verification?.state === 'failed') return volume;
      return match.verification?.state === 'ok' ? volume : { ...volume, ...pickVerification(match) };
    });
    return { ...listing, volumes };
  }

  isContested(storage: string, vmid: number): boolean {
    const source = this.#sources.get(storage);
    return (
      source?.neighbors.some(
        ({ cluster, config }) =>
          config.username === source.config.username && this.#options.mayHaveGuest(cluster, vmid),
      ) === true
    );
  }

  currentState(guests: readonly { readonly vmid: number }[]): unknown {
    const { topology, now } = this.#options;
    return [...this.#sources].map(([storage, { place, copies, neighbors }]) => [
      [place, ...copies.map((copy) => copy.place)].map((end) => topology.staleReason(end, now())),
      neighbors.length === 0 ? [] : guests.map(({ vmid }) => this.isContested(storage, vmid)),
    ]);
  }

  copiesOf(vmid: number): SyncedListing[] {
    // Of two storages for one datastore, the one that made the backups has the evidence about them.
    const sources = [...this.#sources.values()].sort(
      (a, b) => Number(this.#isOwner(b, vmid)) - Number(this.#isOwner(a, vmid)),
    );
    const found: (SyncedListing & { readonly place: Place })[] = [];
    for (const source of sources) {
      const originals = groupsOf(source.place, vmid).flatMap(([, { snapshots }]) => snapshots);
      const isOwner = this.#isOwner(source, vmid);
      if (source.neighbors.length > 0 && (!isOwner || originals.length === 0)) continue;
      for (const { place, isMixed, isJobRemoved = false, inference } of source.copies) {
        if (found.some((other) => isSamePlace(other.place, place))) continue;
        const isOriginal = (time: number | null): boolean =>
          originals.some((original) => original.time === time);
        const listed =
          this.#list(source, place, vmid, isMixed ? isOriginal : undefined) ?? this.#unlisted(source, place);
        const [behindSinceMs = null] = groupTypes.flatMap(
          (type) =>
            this.#options.behindSinceMs.get(copyKey({ target: place, group: `${type}/${vmid}` })) ?? [],
        );
        const storage = sources.find((other) => isSamePlace(other.place, place))?.config.name ?? null;
        const mayHaveCopies =
          listed.listedAtMs === 0 && originals.length > 0 && storage === null && !isJobRemoved;
        if (listed.listing.volumes.length === 0 && behindSinceMs === null && !mayHaveCopies) continue;
        const newestTime = Math.max(...listed.listing.volumes.map(({ ctime }) => ctime ?? 0));
        const isUnconfirmed =
          inference === 'suspected' || (inference === 'confirmed' && !isOriginal(newestTime));
        found.push({ ...listed, place, storage, behindSinceMs, isJobOff: isJobRemoved, isUnconfirmed });
      }
    }
    return found.map(({ place: _, ...synced }) => synced);
  }

  /** A place that was never listed has no known backups, but it may hold some, and its sync can be behind. */
  #unlisted({ config }: Source, place: Place): ServerListing {
    const { topology, now } = this.#options;
    return {
      ...describePlace(place),
      staleReason: topology.staleReason(place, now()),
      listedAtMs: 0,
      listing: { node: '', storage: config.name, key: config.key, volumes: [] },
    };
  }

  #isOwner(source: Source, vmid: number): boolean {
    return (
      !this.isContested(source.config.name, vmid) &&
      groupsOf(source.place, vmid).every(([, { owner }]) => owner === source.config.username)
    );
  }

  #list(
    { config }: Source,
    place: Place,
    vmid: number,
    isIncluded?: (time: number | null) => boolean,
  ): ServerListing | null {
    const { topology, now } = this.#options;
    const listedAtMs = datastoreOf(place)?.listedAtMs ?? null;
    if (place.server === undefined || listedAtMs === null) return null;
    const { server } = place;
    const volumes = groupsOf(place, vmid).flatMap(([type, group]) => {
      const byStorage = this.#volumes.get(group) ?? new Map<string, ListedBackup[]>();
      const all =
        byStorage.get(config.name) ??
        toVolumes(group, { config, type, vmid }, topology.ownVerificationTest(server, place.store));
      this.#volumes.set(group, byStorage.set(config.name, all));
      return isIncluded === undefined ? all : all.filter(({ ctime }) => isIncluded(ctime));
    });
    return {
      ...describePlace(place),
      staleReason: topology.staleReason(place, now()),
      listedAtMs,
      listing: { node: '', storage: config.name, key: config.key, volumes },
    };
  }
}

function toVolumes(
  { snapshots }: Group,
  { config, type, vmid }: Pick<Source, 'config'> & { readonly type: 'vm' | 'ct'; readonly vmid: number },
  isVerifiedHere: (snapshot: Snapshot) => boolean,
): ListedBackup[] {
  return snapshots.map((snapshot) => {
    const { time, size, key, verification } = snapshot;
    const isInherited = verification?.state === 'ok' && !isVerifiedHere(snapshot);
    return {
      volid: `${config.name}:backup/${type}/${vmid}/${new Date(time * 1000).toISOString().slice(0, 19)}Z`,
      vmid,
      ctime: time,
      // Proxmox VE reports an unfinished backup in the same way.
      size: size ?? 1,
      format: type === 'vm' ? 'pbs-vm' : 'pbs-ct',
      subtype: type === 'vm' ? 'qemu' : 'lxc',
      protected: null,
      notes: null,
      encrypted: key,
      diskKeys: snapshot.diskKeys,
      verification: isInherited ? null : verification,
      hasInheritedVerification: isInherited,
    };
  });
}

function pickVerification({ verification, hasInheritedVerification = false }: ListedBackup) {
  return { verification, hasInheritedVerification };
}

function describePlace({ server, address, store, ns }: Place) {
  return { server: server?.access.name ?? address.host, datastore: store, namespace: ns };
}

function groupsOf(place: Place, vmid: number): (readonly ['vm' | 'ct', Group])[] {
  const groups = datastoreOf(place)?.groups;
  return groupTypes.flatMap((type) => {
    const group = groups?.[joinPath(place.ns, `${type}/${vmid}`)];
    return group === undefined ? [] : [[type, group] as const];
  });
}
