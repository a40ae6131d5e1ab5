import type { DeclaredLocation } from '../../contract/config/locationConfig.ts';
import type { ProfileDisk } from '../../contract/model/guests/guestProfile.ts';
import type { BackupCopy, StorageSite } from '../../contract/model/storage/backupCopy.ts';
import { type HostIdentity, identifyHost } from './identifyHost.ts';
import { isNetworkMount, NodePools } from './nodePools.ts';
import { type Places, part } from './parts.ts';
import {
  fillsDevice,
  haveSameFreeSpace,
  isInDirectory,
  isSameFileSystem,
  type ServerEvidence,
  type Site,
  type SiteGuest,
  type Space,
  unreadNode,
} from './siteEvidence.ts';
import { addressOf, findStorageHosts, type StorageHost, sharedSpaceOf } from './storageHosts.ts';

/** A host, with the node or guest that it is. */
export interface LocatedHost extends StorageHost {
  readonly identity: HostIdentity;
  readonly isDeclared: boolean;
}

/** Identifies the place of a guest's backups. */
export type CopyLocation = Pick<BackupCopy, 'storage' | 'node' | 'server' | 'datastore'>;

/** A disk of a guest that may hold what the guest serves. */
export interface ServingDisk extends Pick<SiteGuest, 'vmid' | 'node'> {
  readonly disk: ProfileDisk;
}

/** A file system that a host serves. */
interface ServedData {
  readonly id: string;
  readonly path: string | null;
  readonly space: Space | null;
}

/** These types spread their data over several servers. */
export const distributedTypes = ['rbd', 'cephfs', 'glusterfs', 'drbd'];

/**
 * The one model of what is stored on what in a cluster: volume, storage, pool, disk and machine.
 *
 * Each part has a list of possible places, so weak evidence stays an alternative, and `lostHardware.ts` calls a part
 * lost only if all of them are.
 */
export class StorageMap {
  readonly site: Site;
  readonly nodes: readonly string[];
  readonly hosts: readonly LocatedHost[];
  /** The places of each part. Those of a pool are its physical disks. */
  readonly storedOn = new Map<string, Places>();
  /** The host that a storage or a datastore is lost with. */
  readonly servedBy = new Map<string, LocatedHost>();
  /** The places that were concluded from sizes, to be kept as `lastPlaces`. */
  readonly measuredPlaces: Record<string, string[]> = {};
  /** The declarations that were ignored, because they name something that the cluster lacks. */
  readonly invalidDeclarations: readonly DeclaredLocation[];
  readonly #declarations: readonly DeclaredLocation[];
  readonly #servingDisks = new Map<string, ServingDisk[]>();
  readonly #pools = new Map<string, NodePools>();

  constructor(site: Site) {
    this.site = site;
    const guestNodes = site.guests.flatMap(({ node }) => node ?? []);
    this.nodes = [...new Set([...site.evidence.nodes.map(({ name }) => name), ...guestNodes])];
    this.#declarations = site.declarations.filter(
      (entry) => this.#hasSubject(entry) && this.#hasTarget(entry),
    );
    this.invalidDeclarations = site.declarations.filter(
      (entry) =>
        !this.#declarations.includes(entry) && (entry.cluster !== undefined || this.#hasSubject(entry)),
    );
    this.hosts = findStorageHosts(site).map((host) => this.#locate(host));
    for (const node of this.nodes) {
      const pools = this.#poolsOf(node);
      this.storedOn.set(part.root(node), pools.root);
      for (const [pool, disks] of pools.disksByPool()) this.storedOn.set(pool, disks);
    }
    for (const host of this.hosts)
      for (const datastore of host.server?.datastores ?? []) this.#addDatastore(host, datastore);
    for (const storage of site.storages)
      if (storage.isShared) this.#addSharedStorage(storage);
      else this.#addLocalStorage(storage);
  }

  storage(name: string | null | undefined): StorageSite | undefined {
    return this.site.storages.find((storage) => storage.name === name);
  }

  /** Returns a storage's part on a node. Without a node, returns its parts on all nodes. */
  partsOfStorage(name: string, node: string | null): Places {
    const storage = this.storage(name);
    if (storage?.isShared === true) return [part.storage(name, null)];
    const nodes = node === null ? (storage?.nodes ?? this.nodes) : [node];
    // The token may not see the storage.
    if (storage === undefined) return [...nodes.map((own) => part.pool(own, 'own', name)), part.elsewhere];
    return nodes.map((own) => part.storage(name, own));
  }

  placesOfDisk(disk: Pick<ProfileDisk, 'storage' | 'volume'>, node: string | null): Places {
    if (disk.storage !== null) return this.partsOfStorage(disk.storage, node);
    const volume =
      this.site.evidence.nodes.find(({ name }) => name === node)?.directories[disk.volume] ?? disk.volume;
    const declared = this.#declarations.find(({ path }) => path !== undefined && isInDirectory(volume, path));
    return (
      this.#declaredPlaces(declared, { id: declared?.path ?? volume, path: null, space: null }, node) ??
      this.#poolsOf(node ?? '').placesOfHostPath(volume)
    );
  }

  placesOfCopy({ storage, node, server, datastore }: CopyLocation): Places {
    const site = this.storage(storage);
    // A copy on a shared storage names its node only if the other nodes list different files.
    if (site?.isShared === true && node !== null) return this.#poolsOf(node).placesOfStorage(site);
    if (storage !== null) return this.partsOfStorage(storage, node);
    const id = part.datastore(server ?? '', datastore ?? '');
    return [this.storedOn.has(id) ? id : part.host(server ?? '')];
  }

  /** Returns the virtual disks that may hold a copy, if its server is a guest. */
  disksOfCopy(copy: CopyLocation): ServingDisk[] {
    return this.placesOfCopy(copy)
      .flatMap((id) => [id, ...(this.storedOn.get(id) ?? [])])
      .flatMap((id) => this.#servingDisks.get(id) ?? []);
  }

  /** Returns the machine that serves a copy, unless it is in a directory. */
  hostOf({ server, storage }: BackupCopy): LocatedHost | undefined {
    return this.hosts.find(
      (host) => host.server?.name === server || host.storages.some(({ name }) => name === storage),
    );
  }

  /** Returns the kind of datastore that holds a copy, if its server is monitored. */
  mediumOf({ server, datastore }: BackupCopy): ServerEvidence['datastores'][number]['medium'] | undefined {
    const datastores = this.site.servers.find(({ name }) => name === server)?.datastores;
    return datastores?.find(({ name }) => name === datastore)?.medium;
  }

  #addLocalStorage(storage: StorageSite): void {
    const declared = this.#declarations.find((entry) => entry.storage === storage.name);
    for (const node of storage.nodes ?? this.nodes) {
      const space =
        this.site.evidence.nodes.find(({ name }) => name === node)?.storages[storage.name] ?? null;
      const data = { id: part.storage(storage.name, node), path: null, space };
      const places = this.#poolsOf(node).placesOfStorage(storage);
      const found = storage.pool === null ? this.#remember(data, places) : places;
      this.storedOn.set(data.id, this.#declaredPlaces(declared, data, node) ?? found);
    }
  }

  #addSharedStorage(storage: StorageSite): void {
    const { name, server, datastore, exportPath } = storage;
    const data = { id: part.storage(name, null), path: exportPath, space: sharedSpaceOf(this.site, name) };
    const host = this.hosts.find(({ storages }) => storages.includes(storage));
    const datastoreId = part.datastore(server ?? '', datastore ?? '');
    const declared = this.#declarations.find((entry) => entry.storage === name);
    const isDistributed = distributedTypes.includes(storage.type ?? '');
    if (this.storedOn.has(datastoreId)) this.storedOn.set(data.id, [datastoreId]);
    else if (host !== undefined && !(isDistributed && host.identity.nodes.length > 0))
      this.#addServedData(host, data, declared);
    else
      this.storedOn.set(
        data.id,
        this.#declaredPlaces(declared, data, null) ?? this.#placesWithoutHost(storage, data),
      );
  }

  #placesWithoutHost({ name, type, base, path, nodes: limit }: StorageSite, data: ServedData): Places {
    if (type === 'rbd' || type === 'cephfs') return [part.distributed('ceph')];
    if (distributedTypes.includes(type ?? '')) return [part.distributed(type ?? '')];
    if (base !== null) return [part.storage(base, null)];
    // With multipath, a volume group does not name the iSCSI or NVMe storage below it.
    const targets = this.site.storages.filter(
      (other) => type === 'lvm' && ['iscsi', 'nvmeof'].includes(other.type ?? ''),
    );
    if (targets.length > 0)
      return [part.host(data.id), ...targets.map((target) => part.storage(target.name, null))];
    // A directory can be marked as shared although it is on the nodes' own disks.
    const nodes = limit ?? this.nodes;
    const spaceOn = (node: string): Space | null =>
      this.site.evidence.nodes.find((other) => other.name === node)?.storages[name] ?? data.space;
    const found = (path === null ? [] : nodes).flatMap((node) => {
      const places = this.#poolsOf(node).placesOfDirectory(path, spaceOn(node), data.id);
      if (nodes.length === 1) return places;
      const [only = ''] = places;
      return places.length === 1 && (this.storedOn.has(only) || !only.includes('/own:')) ? only : [];
    });
    return this.#remember(data, found.length === 0 ? [part.host(data.id)] : found);
  }

  #addDatastore(
    host: LocatedHost,
    { name, path, medium, s3Host }: ServerEvidence['datastores'][number],
  ): void {
    const key = `${host.name}/${name}`;
    const data = {
      id: part.datastore(host.name, name),
      path,
      space: this.site.evidence.datastores[key] ?? null,
    };
    const declared = this.#declarations.find(
      (entry) =>
        entry.server === key ||
        host.storages.some((storage) => storage.name === entry.storage && storage.datastore === name),
    );
    if (medium === 's3' && declared === undefined) this.#addBucket(data.id, s3Host);
    else if (medium === 'unplugged') this.storedOn.set(data.id, [part.elsewhere]);
    else if (medium === 'removable' && declared === undefined)
      this.#addServedData(host, data, { on: 'own-disk' });
    else
      this.#addServedData(
        host,
        data,
        declared ?? this.#declarations.find((entry) => entry.server === host.name),
      );
  }

  /** A bucket outlives its backup server, but a NAS or a guest can be the one that serves it. */
  #addBucket(id: string, s3Host: string | null): void {
    const address = addressOf({ address: s3Host ?? id });
    const host =
      this.hosts.find(({ addresses }) => addresses.includes(address)) ??
      this.#locate({ name: address, addresses: [address], storages: [], server: undefined });
    this.storedOn.set(id, this.#placesOnHost(host, { id, path: null, space: null }));
  }

  #addServedData(host: LocatedHost, data: ServedData, declared: DeclaredLocation | undefined): void {
    const { identity } = host;
    const nodes = [...identity.nodes, ...identity.guests.flatMap(({ node }) => node ?? [])];
    const ifSeparate = identity.isCertain ? [] : [part.host(host.name)];
    const findPlaces = (): Places => {
      if (declared?.on === 'own-disk')
        return [...nodes.map((node) => part.pool(node, 'own', data.id)), ...ifSeparate];
      if (declared?.on === 'other-machine' && !identity.isCertain) return ifSeparate;
      return (
        this.#declaredPlaces(declared, data, nodes[0] ?? null) ??
        this.#remember(data, this.#placesOnHost(host, data))
      );
    };
    const places = findPlaces();
    this.storedOn.set(data.id, places);
    // Data that a server has only mounted outlives that server.
    if (!this.#mountsWith(host, data.space).some((id) => places.includes(id)))
      this.servedBy.set(data.id, host);
  }

  #placesOnHost(host: LocatedHost, data: ServedData): Places {
    const { nodes, guests, isCertain } = host.identity;
    const mounts = this.#mountsWith(host, data.space);
    const inGuest = (guest: SiteGuest): Places => {
      const places = this.#placesInGuest(guest, data);
      if (places.length + mounts.length > 0) return places;
      // Its disks seem too small, so it has mounted the data from its node or from an unknown machine.
      const onNode = this.#poolsOf(guest.node ?? '').placesOfDirectory(null, data.space, data.id);
      return [...this.#placesInGuest(guest, { ...data, space: null }), ...onNode, part.elsewhere];
    };
    return [
      ...nodes.flatMap((node) => this.#poolsOf(node).placesOfDirectory(data.path, data.space, data.id)),
      ...guests.flatMap(inGuest),
      ...(isCertain ? [] : [part.host(host.name)]),
      ...(isCertain
        ? []
        : this.nodes.flatMap((node) => this.#poolsOf(node).zfsPoolsWithFreeSpace(data.space))),
      ...mounts,
    ];
  }

  /** Returns the shares of other hosts that have the same sizes, and so may be the same file system. */
  #mountsWith(host: StorageHost, space: Space | null): string[] {
    return this.site.storages
      .filter((storage) => isNetworkMount(storage) && !host.storages.includes(storage))
      .filter(({ name }) => {
        const other = sharedSpaceOf(this.site, name);
        return haveSameFreeSpace(space, other) || isSameFileSystem(space, other);
      })
      .map(({ name }) => part.storage(name, null));
  }

  #placesInGuest({ vmid, node, profile }: SiteGuest, { id, path, space }: ServedData): Places {
    if (profile == null)
      return this.site.storages
        .filter(({ holdsDisks }) => holdsDisks)
        .flatMap(({ name }) => this.partsOfStorage(name, node));
    const placesOf = (disk: ProfileDisk): Places => {
      this.#servingDisks.set(id, [...(this.#servingDisks.get(id) ?? []), { vmid, node, disk }]);
      const places = this.placesOfDisk(disk, node);
      const isMeasurable = places.length > 1 && disk.storage === null && space !== null;
      return isMeasurable ? this.#poolsOf(node ?? '').placesOfDirectory(disk.volume, space, id) : places;
    };
    const disks = profile.disks.filter(({ key }) => !key.startsWith('tpmstate'));
    const isLargeEnough = (bytes: number | null): boolean =>
      !bytes || bytes >= 0.98 * (space?.totalBytes ?? 0);
    const [mounted] = disks
      .filter(({ mountPath }) => path !== null && mountPath !== null && isInDirectory(path, mountPath))
      .sort((a, b) => (b.mountPath?.length ?? 0) - (a.mountPath?.length ?? 0));
    if (mounted !== undefined && isLargeEnough(mounted.sizeBytes)) return placesOf(mounted);
    const filled = disks.filter(({ sizeBytes }) => fillsDevice(space, sizeBytes));
    if (filled.length > 0) return filled.flatMap(placesOf);
    // Disks behind a passed-through controller or USB port are in the node, but in none of its pools.
    const passedThrough =
      profile.hostDevices.length > 0 ? [part.pool(node ?? '', 'own', `guest-${vmid}`)] : [];
    // A USB device is often no disk.
    if (passedThrough.length > 0 && profile.hostDevices.every((key) => key.startsWith('usb')))
      passedThrough.push(part.elsewhere);
    const large = disks.filter(({ sizeBytes }) => isLargeEnough(sizeBytes));
    const totalBytes = disks.reduce((sum, { sizeBytes }) => sum + (sizeBytes ?? 0), 0);
    // The guest can combine several disks, which excludes its much smaller system disk.
    const combined = isLargeEnough(totalBytes)
      ? disks.filter(({ sizeBytes }) => (sizeBytes ?? 0) > totalBytes / 30)
      : [];
    return [...(large.length > 0 ? large : combined).flatMap(placesOf), ...passedThrough];
  }

  /** Something that reports no size has probably failed, which must not change where it is believed to be. */
  #remember({ id, space }: ServedData, places: Places): Places {
    const known = space === null ? this.site.evidence.lastPlaces[id] : [...new Set(places)];
    if (known !== undefined) this.measuredPlaces[id] = known;
    return known ?? [...new Set(places)];
  }

  #locate(host: StorageHost): LocatedHost {
    const declared = this.#declarations.find(
      ({ server, storage, on }) =>
        /^(?:node|guest|other-machine)/.test(on) &&
        (server === undefined
          ? host.storages.some(({ name }) => name === storage)
          : server === host.server?.name),
    );
    if (declared === undefined)
      return { ...host, identity: identifyHost(host, this.site), isDeclared: false };
    const nodes = this.nodes.filter((node) => declared.on === `node:${node}`);
    const guests = this.site.guests.filter(({ vmid }) => declared.on === `guest:${vmid}`);
    return {
      ...host,
      identity: { nodes, guests, isCertain: declared.on !== 'other-machine' },
      isDeclared: true,
    };
  }

  #declaredPlaces(
    declared: DeclaredLocation | undefined,
    data: ServedData,
    node: string | null,
  ): Places | null {
    if (declared === undefined) return null;
    const [kind, name = '', storageNode] = declared.on.split(/[:@]/);
    if (kind === 'storage') return this.partsOfStorage(name, storageNode ?? node);
    if (kind === 'own-disk')
      return (node === null ? this.nodes : [node]).map((own) => part.pool(own, 'own', data.id));
    if (kind === 'node')
      return this.#poolsOf(name)
        .placesOfDirectory(data.path, data.space, data.id)
        .filter((id) => id !== part.elsewhere);
    const guest = this.site.guests.find(({ vmid }) => declared.on === `guest:${vmid}`);
    if (guest === undefined) return [part.host(declared.storage ?? data.id)];
    // A bind mount may itself be declared to be on this guest, so only volumes are followed from a declared path.
    const disks =
      guest.profile?.disks.filter(({ storage }) => declared.path === undefined || storage !== null) ?? [];
    const withDisks = { ...guest, profile: guest.profile && { ...guest.profile, disks } };
    const places = this.#placesInGuest(withDisks, data);
    return places.length > 0 ? places : this.#placesInGuest(withDisks, { ...data, space: null });
  }

  #hasSubject({ storage, server, path }: DeclaredLocation): boolean {
    const isServer = ({ name, datastores }: ServerEvidence): boolean =>
      server === name || datastores.some((datastore) => server === `${name}/${datastore.name}`);
    return path !== undefined || this.storage(storage) !== undefined || this.site.servers.some(isServer);
  }

  #hasTarget({ on }: DeclaredLocation): boolean {
    const [kind, name = '', node] = on.split(/[:@]/);
    if (kind === 'node') return this.nodes.includes(name);
    if (kind === 'guest') return this.site.guests.some(({ vmid }) => String(vmid) === name);
    return (
      kind !== 'storage' ||
      (this.storage(name) !== undefined && (node === undefined || this.nodes.includes(node)))
    );
  }

  #poolsOf(node: string): NodePools {
    const { evidence, storages } = this.site;
    const pools =
      this.#pools.get(node) ??
      new NodePools(evidence.nodes.find(({ name }) => name === node) ?? unreadNode(node), storages);
    this.#pools.set(node, pools);
    return pools;
  }
}
