import { groupBy } from '../../../../base/groupBy.ts';
import { compareNatural } from '../../../../base/text.ts';
import type { StartObstacle } from '../../../../contract/model/guests/startObstacle.ts';
import type { NodeCpu } from '../../../../contract/model/nodeCapabilities.ts';
import type { Replica } from '../../../../contract/model/storage/replication.ts';
import type { ServedStorage } from '../../../../contract/model/storage/storageNeeds.ts';
import { zfsPoolCondition } from '../../../../contract/model/storage/zfsPoolCondition.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { type GuestConditions, normalConditions } from '../../../../domain/states/guestConditions.ts';
import type { CephOutage, PendingOutage } from '../../../../ha/localResources/placementQuery.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { holdsPrivilege } from '../../../../pve/api/holdsPrivilege.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { isVacant, type VmidState } from '../../../../pve/api/readVmidState.ts';
import { acceptsVlans, bridgeMtu } from '../../../../pve/bridgeCapabilities.ts';
import { type ParsedGuestConfig, parseGuestConfig } from '../../../../pve/guestConfig.ts';
import { zfsCacheBytesOf } from '../../../../pve/nodeDisks.ts';
import type { PvePermissions } from '../../../../pve/permissions.ts';
import { isMigratedToRules, isNotImplemented } from '../../../../pve/pveClient.ts';
import type { StorageRecord } from '../../../../pve/storageRecords.ts';
import { hasThinPoolFailed } from '../../../../pve/storageRecords.ts';
import { readVolumeReferences, type VolumeReference } from '../../../../pve/volumeReferences.ts';
import {
  type NodeBridges,
  readBridges,
  readNewestMachineVersion,
  readPlatform,
  readReplicaStates,
  readRunningVersions,
  readStorageStatus,
} from '../../../collect/placement/nodeReads.ts';
import { StartEvidence } from '../../../collect/startability/startEvidence.ts';
import type { ClusterApi, FleetMacs, NamedBackup } from '../clusterAccess.ts';
import { readUnconfirmedVmids } from './backedUpVmids.ts';
import { type ClusterFacts, type StorageFacts, toClusterFacts } from './clusterFacts.ts';
import {
  type GuestState,
  locateGuest,
  readCurrentGuest,
  readGuestState,
  readGuestStatus,
  supportsFeature,
} from './guestState.ts';
import { linkedClones, type TemplateDisks } from './linkedClones.ts';
import { isShuttingDown } from './nodeActivity.ts';
import { readTagRules, type TagRules } from './tagRules.ts';
import { checkVmid, findVmid, readNextVmid } from './vmidAvailability.ts';

/** Cached reads of the live cluster for one plan or check. */

/** A file on a storage, such as an ISO image. */
export interface StorageFile {
  readonly volid: string;
  readonly sizeBytes: number | null;
}

const maxFilteredListings = 3;

/**
 * Reads the live cluster for all changes of one plan, and sends each distinct request only once. A probe must not
 * outlive its plan, or its cached data would be mistaken for the current state.
 */
export class ClusterProbe {
  readonly api: ClusterApi;
  /** The probe whose reads this one shares, or else itself. */
  readonly origin: ClusterProbe;
  /** The lists that show what guests lack for a start. */
  readonly startEvidence: StartEvidence;
  readonly #cache: Map<string, Promise<unknown>>;

  constructor(api: ClusterApi, origin?: ClusterProbe) {
    this.api = api;
    this.origin = origin ?? this;
    this.startEvidence = origin?.startEvidence ?? new StartEvidence(api, maxFilteredListings);
    this.#cache = origin === undefined ? new Map() : origin.#cache;
  }

  /** Returns a probe with the same reads, which collects the warnings of one change in `unchecked`. */
  collecting(unchecked: ExplainedFinding[]): ClusterProbe {
    return new ClusterProbe({ ...this.api, unchecked }, this.origin);
  }

  /**
   * Reads the cluster state. Rejects with `HttpFailure` when the status or resources cannot be read; unreadable HA
   * lists are `null`.
   */
  facts(): Promise<ClusterFacts> {
    return this.#memoize('facts', async () => {
      const [status, resources, haResources, haGroups, haRules, managerStatus] = await Promise.all([
        pveApi.clusterStatus.read(this.api),
        pveApi.resources.read(this.api),
        readOptionalList(pveApi.haResources.readAll(this.api)),
        readOptionalList(pveApi.haGroups.readAll(this.api)),
        readOptionalList(pveApi.haRules.readAll(this.api)),
        orNull(pveApi.managerStatus.read(this.api)),
      ]);
      const needsPoolNames = resources.exactStorages.some(
        ({ plugintype: type, disk }) =>
          type === 'zfspool' || type === 'zfs' || (type === 'lvmthin' && disk === 0),
      );
      const storages = needsPoolNames ? await this.storageConfigs() : [];
      const ha = { resources: haResources, groups: haGroups, rules: haRules };
      return toClusterFacts({ status, resources, storages, ha, managerStatus });
    });
  }

  /** Returns the configuration of the storages that the token can see; `null` when it cannot be read. */
  storageConfigs(): Promise<readonly StorageRecord[] | null> {
    return this.#memoize('storages', () => orNull(pveApi.storages.readAll(this.api)));
  }

  /** Returns why an online node must not receive guests; `null` if no reason is found. Rejects if the store fails. */
  pendingOutage(node: string): Promise<PendingOutage | null> {
    return this.#memoize(`outage ${node}`, async () => {
      const work = await this.#memoize('work', async () => this.api.readWorkInProgress?.());
      if (work?.updatingNode === node) return 'updating';
      const isGoingDown =
        work?.shuttingDownNodes.includes(node) || (await orNull(isShuttingDown(this.api, node)));
      return isGoingDown === true ? 'shuttingDown' : null;
    });
  }

  /** Reads a guest's configuration, including pending changes. Rejects with `HttpFailure`. */
  guestConfig(node: string, kind: 'qemu' | 'lxc', vmid: number): Promise<ParsedGuestConfig> {
    return this.#memoize(`config ${node} ${kind} ${vmid}`, () => readGuestConfig(this.api, node, kind, vmid));
  }

  /** Reads a guest's current and pending configuration. Rejects with `HttpFailure`. */
  guestState(node: string, kind: 'qemu' | 'lxc', vmid: number): Promise<GuestState> {
    return this.#memoize(`state ${node} ${kind} ${vmid}`, () => readGuestState(this.api, node, kind, vmid));
  }

  /** Reads like {@link guestState}, but follows a guest that has migrated since it was listed on this node. */
  async followedGuestState(node: string, kind: 'qemu' | 'lxc', vmid: number): Promise<GuestState> {
    try {
      return await this.guestState(node, kind, vmid);
    } catch (error) {
      if (!(error instanceof HttpFailure) || error.code !== 'httpError') throw error;
      const current = await locateGuest(this.api, vmid);
      if (current === null || current.node === node) throw error;
      return this.guestState(current.node, kind, vmid);
    }
  }

  /** Reads a guest's current status. Rejects with `HttpFailure`. */
  guestStatus(node: string, kind: 'qemu' | 'lxc', vmid: number): ReturnType<typeof readGuestStatus> {
    return this.#memoize(`status ${node} ${kind} ${vmid}`, () => readGuestStatus(this.api, node, kind, vmid));
  }

  /** Returns whether a guest has a VMID, and whether a new guest may take it. Rejects with `HttpFailure`. */
  vmidState(vmid: number): Promise<VmidState> {
    return this.#memoize(`VMID ${vmid}`, () => checkVmid(this.api, vmid));
  }

  /** Returns whether no guest has a VMID, including those that the token cannot see. Rejects with `HttpFailure`. */
  async isVmidFree(vmid: number): Promise<boolean> {
    return isVacant(await this.vmidState(vmid));
  }

  /** Reads the MAC addresses of the guests of all clusters. */
  fleetMacs(): Promise<FleetMacs> {
    return this.#memoize(
      'MACs',
      async () => this.api.readFleetMacs?.() ?? { owners: [], unknownVmids: [null] },
    );
  }

  /** Returns the backups that open requests and unfinished runs will restore. Rejects if the store fails. */
  namedBackups(): Promise<readonly NamedBackup[]> {
    return this.#memoize('named backups', async () => this.api.readNamedBackups?.() ?? []);
  }

  /** Returns the VMIDs that have backups, each with one of their storages. Rejects with `HttpFailure`. */
  backedUpVmids(): Promise<ReadonlyMap<number, string>> {
    return this.#memoize(
      'backed-up VMIDs',
      async () => this.api.readBackedUpVmids?.(await this.facts()) ?? new Map(),
    );
  }

  /** Returns the VMIDs that no new guest should get, because they have or may have backups. Rejects with `HttpFailure`. */
  reservedVmids(): Promise<ReadonlySet<number>> {
    return this.#memoize('reserved VMIDs', async () => {
      const facts = await this.facts();
      const [backedUp, unconfirmed, lost = []] = await Promise.all([
        this.backedUpVmids(),
        readUnconfirmedVmids(this.api, facts),
        this.api.storedEvidence?.lostGuests?.(),
      ]);
      return new Set([...backedUp.keys(), ...unconfirmed, ...lost.map(({ vmid }) => vmid)]);
    });
  }

  /**
   * Returns the next available VMID that is not reserved. The result is cached, so later checks with this probe agree.
   * If none is found, returns a VMID that those checks then reject. Rejects with `HttpFailure`.
   */
  async nextVmid(
    excluded: Pick<ReadonlySet<number | null>, 'has'> = new Set(),
    minimum = 0,
  ): Promise<number> {
    const [lowest, { guests }, reserved] = await Promise.all([
      this.#memoize('lowest VMID', () => readNextVmid(this.api)),
      this.facts(),
      this.reservedVmids(),
    ]);
    return findVmid(
      Math.max(lowest, minimum),
      (vmid) => excluded.has(vmid) || guests.has(vmid) || reserved.has(vmid),
      async (vmid) => (guests.has(vmid) ? 'inUse' : this.vmidState(vmid)),
    );
  }

  /**
   * Returns whether HA on this node deletes a rule along with its last resource, as it does since pve-ha-manager
   * 5.0.7; `null` when the token cannot read package versions (Sys.Audit). Rejects with `HttpFailure` when the node
   * does not respond.
   */
  deletesEmptyRules(node: string): Promise<boolean | null> {
    return this.#memoize(`packages ${node}`, async () => {
      try {
        const { rows } = await pveApi.packages.read(this.api, { node });
        // `OldVersion` is the installed version, and `Version` the available one.
        const installed = rows.find((row) => row.Package === 'pve-ha-manager')?.OldVersion ?? null;
        return installed === null ? null : !isOlder(installed, '5.0.7');
      } catch (error) {
        if (error instanceof HttpFailure && (error.httpStatus !== null || error.code === 'unexpectedShape'))
          return null;
        throw error;
      }
    });
  }

  /** Returns whether a guest supports linked clones; `null` when Proxmox does not report it. */
  supportsLinkedClone(node: string, kind: 'qemu' | 'lxc', vmid: number): Promise<boolean | null> {
    return this.#memoize(`clone ${node} ${kind} ${vmid}`, () =>
      supportsFeature(this.api, 'clone', { node, kind, vmid }),
    );
  }

  /** Reads the references to volumes of the guest that has a VMID now. Rejects with `HttpFailure`. */
  volumeReferences(
    guest: GuestAddress,
  ): Promise<{ readonly node: string; readonly references: readonly VolumeReference[] }> {
    return this.#memoize(`volumes ${guest.vmid}`, async () => {
      const found = await readCurrentGuest(this.api, guest, async (current) => ({
        node: current.node,
        references: await readVolumeReferences(this.api, current),
      }));
      return found ?? { node: guest.node, references: [] };
    });
  }

  /** See {@link linkedClones}. */
  linkedClones(template: TemplateDisks): Promise<readonly number[]> {
    return this.#memoize(`clones of ${template.vmid}`, () => linkedClones(this.api, template));
  }

  /** Returns the VMIDs that have a replication job. Rejects with `HttpFailure`. */
  replicatedVmids(): Promise<ReadonlySet<number>> {
    return this.#memoize('replication', async () => {
      const jobs = await this.replicationJobs();
      return new Set(jobs.map(({ guest }) => guest));
    });
  }

  /** Returns the replication jobs. Rejects with `HttpFailure`. */
  replicationJobs() {
    return this.#memoize('replication jobs', () => pveApi.replicationJobs.readAll(this.api));
  }

  /** Returns the backup jobs; `null` when they cannot be read. */
  backupJobs() {
    return this.#memoize('backup jobs', () => orNull(pveApi.backupJobs.readAll(this.api)));
  }

  /** Returns the token's privileges by path; `null` when they cannot be read. */
  privileges(): Promise<PvePermissions | null> {
    return this.#memoize('permissions', () => orNull(pveApi.permissions.read(this.api)));
  }

  /** See {@link holdsPrivilege}. */
  holdsPrivilege(path: string, privilege: string): Promise<boolean> {
    return this.#memoize(`${privilege} ${path}`, () => holdsPrivilege(this.api, path, privilege));
  }

  /** Returns the major version of Proxmox VE on the node that responds; `null` when it cannot be read. */
  async majorVersion(): Promise<number | null> {
    const major = Number.parseInt((await this.#version(null)) ?? '', 10);
    return Number.isNaN(major) ? null : major;
  }

  /** Returns whether a node is known to support a TPM state in the qcow2 format, as Proxmox VE 9.1 does. */
  async supportsQcow2Tpm(node: string): Promise<boolean> {
    return (await this.isOlderThan(node, '9.1.0')) === false;
  }

  /** Returns whether a node is known to have the stricter checks of Proxmox VE 9.3 for guests. */
  async hasStricterGuestChecks(node: string): Promise<boolean> {
    return (await this.isOlderThan(node, firstVersionWith.stricterGuestChecks)) === false;
  }

  /** Returns whether a node is known to give guests an identity that the target would drop. Proxmox refuses such a move. */
  async dropsIdentity(node: string, target: string): Promise<boolean> {
    const isOutdated = (name: string) => this.isOlderThan(name, firstVersionWith.guestIdentity);
    return node !== target && (await isOutdated(node)) === false && (await isOutdated(target)) === true;
  }

  /**
   * Returns whether a node's Proxmox VE is older than a release; `null` when its version cannot be read.
   *
   * @param node `null` for the node that responds.
   */
  async isOlderThan(node: string | null, release: string): Promise<boolean | null> {
    const version = await this.#version(node);
    return version === null ? null : isOlder(version, release);
  }

  async #version(node: string | null): Promise<string | null> {
    const response = await this.#memoize(`version ${node ?? ''}`, () =>
      orNull(node === null ? pveApi.version.read(this.api) : pveApi.nodeVersion.read(this.api, { node })),
    );
    return response?.version ?? null;
  }

  /** Returns the pools that the token can see; `null` when they cannot be read. */
  pools(): Promise<readonly string[] | null> {
    return this.#memoize('pools', () => orNull(pveApi.pools.readAll(this.api)));
  }

  /** Returns the tag restrictions that apply to the token. Rejects with `HttpFailure`. */
  tagRules(): Promise<TagRules> {
    return this.#memoize('tags', () => readTagRules(this.api));
  }

  /** Returns the bridges that guests can use on a node; `null` when they cannot be read. */
  bridges(node: string): Promise<NodeBridges | null> {
    return this.#memoize(`bridges ${node}`, () => readBridges(this.api, node));
  }

  /** Returns the CPU of a node; `null` when it cannot be read. */
  cpu(node: string): Promise<NodeCpu | null> {
    return this.#memoize(`cpu ${node}`, async () => (await readPlatform(this.api, node))?.cpu ?? null);
  }

  /** Returns the CPU types that a node offers to VMs; `null` when they cannot be read. */
  cpuTypes(node: string): Promise<readonly string[] | null> {
    return this.#memoize(`cpu types ${node}`, () => orNull(pveApi.cpuTypes.readAll(this.api, { node })));
  }

  /** Returns the newest machine version that a node's QEMU supports; `null` when it cannot be read. */
  newestMachineVersion(node: string): Promise<string | null> {
    return this.#memoize(`qemu ${node}`, () => readNewestMachineVersion(this.api, node));
  }

  /** Returns the machine and QEMU versions of a running VM; `null` when they cannot be read. */
  runningVersions(node: string, vmid: number): ReturnType<typeof readRunningVersions> {
    return this.#memoize(`running ${node} ${vmid}`, () => readRunningVersions(this.api, node, vmid));
  }

  /** Returns whether a storage is active on a node; `null` when that cannot be read. */
  async isStorageActive(node: string, storage: string): Promise<boolean | null> {
    return (await this.#storageStatus(node, storage))?.active ?? null;
  }

  /**
   * Like {@link facts}, but with Proxmox's `avail` as the free space of the selected storages of a node. They are read
   * separately, because one unreachable storage delays the node's whole list. A storage that cannot be read keeps its
   * upper bound, which still rules out what cannot fit.
   */
  async factsWithFreeSpace(
    node: string,
    isSelected: (storage: StorageFacts) => boolean,
  ): Promise<ClusterFacts> {
    const facts = await this.facts();
    if (facts.nodes.find(({ name }) => name === node)?.online !== true) return facts;
    const selected = facts.storages.filter((row) => row.node === node && row.available && isSelected(row));
    const measured = new Map<StorageFacts, StorageFacts>();
    await Promise.all(
      selected.map(async (row) => {
        const status = await this.#storageStatus(node, row.storage);
        if (status?.total && status.avail !== null) measured.set(row, { ...row, freeBytes: status.avail });
      }),
    );
    return measured.size === 0
      ? facts
      : { ...facts, storages: facts.storages.map((row) => measured.get(row) ?? row) };
  }

  /** Returns the size of a node's ZFS cache; `null` when it is not reported. */
  zfsCacheBytes(node: string): Promise<number | null> {
    return this.#memoize(`zfs cache ${node}`, async () => {
      const load = await orNull(pveApi.nodeLoad.read(this.api, { node, timeframe: 'hour', cf: 'AVERAGE' }));
      return load && zfsCacheBytesOf(load.rows);
    });
  }

  /** Returns whether the ZFS pool or thin pool of a storage is known to have stopped working. */
  async hasPoolFailed({ node, storage, zfsPool, emptyThinPool }: StorageFacts): Promise<boolean> {
    if (emptyThinPool !== undefined) {
      const thin = await this.#memoize(`thin pools ${node}`, () =>
        orNull(pveApi.thinPools.read(this.api, { node })),
      );
      return (
        thin?.rows.some((row) => `${row.vg}/${row.lv}` === emptyThinPool && hasThinPoolFailed(row)) === true
      );
    }
    // Only the collector knows the pool of a directory, and that a pool has vanished.
    const known = (await this.#storageConditions()).failedStorages.find(
      (row) => row.name === storage && row.node === node,
    );
    const pool = zfsPool ?? known?.zfsPool;
    if (pool === undefined) return false;
    const condition = await this.#zfsPoolCondition(node, pool);
    return condition === undefined ? known !== undefined : condition === 'failed';
  }

  /** Returns whether the node of a ZFS storage confirms that its pool works. */
  async isZfsPoolWorking({ node, zfsPool }: StorageFacts): Promise<boolean> {
    const condition = await this.#zfsPoolCondition(node, zfsPool);
    return condition === 'online' || condition === 'degraded';
  }

  async #zfsPoolCondition(node: string, pool: StorageFacts['zfsPool']) {
    const pools = await this.#memoize(`pools ${node}`, () =>
      orNull(pveApi.zfsPools.read(this.api, { node })),
    );
    const listed = pools?.rows.find(({ name }) => name === pool);
    return listed && zfsPoolCondition(listed.health);
  }

  /** Returns the known outage of a Ceph storage, which Proxmox can still list as available. */
  async cephOutage(storage: string): Promise<CephOutage | null> {
    const { blockedStorages, unresponsiveStorages } = await this.#storageConditions();
    if (blockedStorages.includes(storage)) return 'blocked';
    return unresponsiveStorages.includes(storage) ? 'unresponsive' : null;
  }

  /** Returns whether a thin pool is known to have no space left for data or metadata. */
  async isThinPoolFull(node: string, storage: string): Promise<boolean> {
    return (await this.#storageConditions()).fullThinPools.some(
      (row) => row.name === storage && row.node === node,
    );
  }

  /** Returns whether an alarm reports that a VM's QEMU process is not responding. */
  async isHung(vmid: number): Promise<boolean> {
    return (await this.#storageConditions()).hungVms.includes(vmid);
  }

  /** Returns the obstacles that the alarms report. */
  async reportedObstacles(): Promise<readonly StartObstacle[]> {
    return (await this.#storageConditions()).startObstacles;
  }

  /** Returns the storages that guests of the cluster serve. */
  servedStorages(): Promise<readonly ServedStorage[]> {
    return this.#memoize('served', async () => this.api.readServedStorages?.() ?? []);
  }

  #storageConditions(): Promise<GuestConditions> {
    return this.#memoize('conditions', async () => this.api.readStorageConditions?.() ?? normalConditions);
  }

  /** Returns whether a node is known to have a VM's volume. */
  async hasVolume(node: string, storage: string, volume: string): Promise<boolean> {
    return (await this.#images(node, storage))?.rows.some(({ volid }) => volid === volume) === true;
  }

  /** Lists a node's volumes whose VMID has no guest. Proxmox lists them as images, even those of a container. */
  orphanedVolumes(node: string): Promise<OrphanedVolumes> {
    return this.#memoize(`orphans ${node}`, async () => {
      const { storages, guests } = await this.facts();
      const names = storages.flatMap((row) =>
        row.node === node && row.available && row.content.includes('images') ? row.storage : [],
      );
      const lists = await Promise.all(names.map((storage) => this.#images(node, storage)));
      const rows = lists.flatMap((list) => list?.rows ?? []).filter(({ vmid }) => !guests.has(vmid ?? 0));
      return {
        node,
        byVmid: groupBy(rows, ({ vmid }) => vmid),
        unreadStorages: names.filter((_, index) => lists[index] === null),
      };
    });
  }

  /** Returns the replicas of a guest on a node; `null` when they cannot be read. */
  async replicas(node: string, vmid: number): Promise<Replica[] | null> {
    const states = await this.#memoize(`replicas ${node}`, () => readReplicaStates(this.api, node));
    return states === null ? null : (states.get(vmid) ?? []);
  }

  /**
   * Reads a guest's unparsed configuration. Rejects with `HttpFailure`, and a later call then tries again.
   *
   * @param isCurrent whether to leave out pending changes.
   */
  rawGuestConfig(node: string, kind: 'qemu' | 'lxc', vmid: number, isCurrent: boolean): Promise<unknown> {
    const params = { node, kind, vmid, current: isCurrent ? 1 : undefined };
    const path = pveApi.guestConfig.path(params);
    return this.#memoize(path, () =>
      pveApi.guestConfig.read(this.api, params).catch((error: unknown) => {
        this.#cache.delete(path);
        throw error;
      }),
    );
  }

  /** Returns the MTU of a bridge on a node; `null` when it is not reported. */
  async bridgeMtu(node: string, bridge: string): Promise<number | null> {
    const network = await this.#memoize(`network ${node}`, () =>
      orNull(pveApi.network.read(this.api, { node })),
    );
    return bridgeMtu(bridge, network?.rows ?? []);
  }

  /** Returns whether guests can use VLANs on a bridge or VNet; `null` when the node does not list it. */
  async acceptsVlans(node: string, bridge: string): Promise<boolean | null> {
    const bridges = await this.#memoize(`vnets ${node}`, () =>
      orNull(pveApi.network.read(this.api, { node, type: 'any_bridge' })),
    );
    const row = bridges?.rows.find(({ iface }) => iface === bridge);
    return row === undefined ? null : acceptsVlans(row);
  }

  /** Lists a storage's files of one content type. Rejects with `HttpFailure`. */
  storageFiles(
    node: string,
    storage: string,
    content: 'iso' | 'vztmpl' | 'snippets' | 'import',
  ): Promise<readonly StorageFile[]> {
    return this.#memoize(`files ${node} ${storage} ${content}`, async () => {
      const { rows } = await pveApi.storageContent.read(this.api, { node, storage, content });
      return rows.map((row) => ({
        volid: row.volid,
        sizeBytes: row.size,
      }));
    });
  }

  /** Returns the VMIDs that own the disks on a storage, as far as they can be listed. */
  async diskOwners(node: string, storage: string): Promise<number[]> {
    return [...new Set((await this.#images(node, storage))?.rows.flatMap(({ vmid }) => vmid ?? []))];
  }

  #images(node: string, storage: string) {
    return this.#memoize(`images ${node} ${storage}`, () =>
      orNull(pveApi.storageContent.read(this.api, { node, storage, content: 'images' })),
    );
  }

  #storageStatus(node: string, storage: string): ReturnType<typeof readStorageStatus> {
    return this.#memoize(`storage ${node} ${storage}`, () => readStorageStatus(this.api, node, storage));
  }

  #memoize<T>(key: string, load: () => Promise<T>): Promise<T> {
    const cached = this.#cache.get(key);
    if (cached !== undefined) return cached as Promise<T>;
    const promise = load();
    // Callers still get the rejection, but a prefetch must not cause an unhandled one.
    promise.catch(() => undefined);
    this.#cache.set(key, promise);
    return promise;
  }
}

/** The volumes that deleted or lost guests have left on a node. */
export interface OrphanedVolumes {
  readonly node: string;
  readonly byVmid: ReadonlyMap<number | null, readonly { readonly volid: string }[]>;
  readonly unreadStorages: readonly string[];
}

/** Returns an empty list for an endpoint that this Proxmox version lacks, and `null` for any other failure. */
function readOptionalList<Row>(rows: Promise<readonly Row[]>): Promise<readonly Row[] | null> {
  return rows.catch((error: unknown) =>
    error instanceof HttpFailure && (isMigratedToRules(error) || isNotImplemented(error)) ? [] : null,
  );
}

/** Compares versions numerically, so that 5.0.10 is newer than 5.0.7. */
function isOlder(version: string, other: string): boolean {
  return compareNatural(version, other) < 0;
}

/** Reads a guest's configuration now. Rejects with `HttpFailure`. */
export async function readGuestConfig(
  api: ClusterApi,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<ParsedGuestConfig> {
  return parseGuestConfig(await pveApi.guestConfig.read(api, { node, kind, vmid }));
}
