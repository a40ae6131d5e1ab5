import { guestLabel } from '../../contract/guestName.ts';
import type { BackupCopy, StorageSite } from '../../contract/model/storage/backupCopy.ts';
import type { GuestCoverage } from '../../contract/model/storage/backupCoverage.ts';
import type { LossTarget } from '../../contract/model/storage/dataLoss.ts';
import { dataLossMessages as messages } from './dataLossMessages.ts';

/** Finds everything that is lost together with a storage, a backup server or a cluster. */

/** The address of a storage or a backup server that belongs to a guest, or to a node itself. */
export interface HostedAddress {
  readonly address: string;
  readonly vmid: number | null;
  readonly node: string | null;
}

/** What is known about one cluster. */
export interface LossCluster {
  readonly key: string;
  readonly guests: readonly GuestCoverage[];
  readonly storages: readonly StorageSite[] | undefined;
  readonly hosts: readonly HostedAddress[];
  readonly hasAllGuests: boolean;
  /** Set if the cluster cannot be read. */
  readonly lastKnownAtMs?: number | undefined;
}

/** A monitored backup server. */
export interface LossServer {
  readonly name: string;
  readonly address: string;
}

/** The lost hardware, from the point of view of one cluster. */
export class LostHardware {
  /** Why more is lost than the target names. */
  readonly warnings: string[] = [];
  readonly isWholeCluster: boolean;
  readonly #cluster: LossCluster;
  readonly #target: LossTarget;
  readonly #servers: readonly LossServer[];
  readonly #addresses = new Set<string>();
  readonly #serverNames = new Set<string>();

  constructor(target: LossTarget, cluster: LossCluster, servers: readonly LossServer[]) {
    this.#target = target;
    this.#cluster = cluster;
    this.#servers = servers;
    this.isWholeCluster = target.server === undefined && target.storage === undefined;
    const site = this.siteOf(target.storage);
    const address = site?.address ?? servers.find(({ name }) => name === target.server)?.address;
    this.#add(address, site?.server ?? target.server);
    for (const { address: own, hardware } of this.isWholeCluster ? (cluster.storages ?? []) : [])
      if (hardware === 'remote' && /^(?:localhost$|127\.|::1$)/.test(own ?? '')) this.#add(own, null);
    for (const host of cluster.hosts) this.#addIfHostIsLost(host);
  }

  siteOf(storage: string | null | undefined): StorageSite | undefined {
    return this.#cluster.storages?.find(({ name }) => name === storage);
  }

  /** Whether a storage is lost. @param node selects the instance of a local storage. */
  hasStorage(storage: string, node: string | null): boolean {
    const { storage: lostName, node: lostNode } = this.#target;
    const site = this.siteOf(storage);
    if (storage === lostName) return site?.isShared === true || node === null || node === (lostNode ?? node);
    if (site === undefined) return this.isWholeCluster;
    if (site.hardware === 'node') return this.isWholeCluster;
    if (site.hardware === 'cluster')
      return this.isWholeCluster || this.siteOf(lostName)?.hardware === 'cluster';
    return this.#addresses.has(site.address ?? '') || this.#serverNames.has(site.server ?? '');
  }

  hasCopy({ storage, node, server }: BackupCopy): boolean {
    return this.#serverNames.has(server ?? '') || (storage !== null && this.hasStorage(storage, node));
  }

  /** Whether a guest loses a disk or its configuration; `null` if its disks are not known. */
  hasGuest({ diskStorages, node }: GuestCoverage): boolean | null {
    if (this.isWholeCluster) return true;
    if (diskStorages != null) return diskStorages.some((storage) => this.hasStorage(storage, node));
    const { storages } = this.#cluster;
    const mayHaveDisk = storages?.some(({ name, type }) => type !== 'pbs' && this.hasStorage(name, node));
    return (mayHaveDisk ?? this.#target.server === undefined) ? null : false;
  }

  #add(address: string | null | undefined, server: string | null | undefined): void {
    if (address != null) this.#addresses.add(address);
    if (server != null) this.#serverNames.add(server);
    // Several servers at one address have different ports, as behind a gateway, and so are different machines.
    const others = server == null ? this.#servers.filter((candidate) => candidate.address === address) : [];
    for (const { name } of others) this.#serverNames.add(name);
    for (const site of this.#cluster.storages ?? []) {
      if (site.server !== null && site.address === address && server == null)
        this.#serverNames.add(site.server);
      if (site.address !== null && this.#serverNames.has(site.server ?? ''))
        this.#addresses.add(site.address);
    }
  }

  #addIfHostIsLost({ address, vmid, node }: HostedAddress): void {
    const guest = this.#cluster.guests.find((candidate) => candidate.vmid === vmid);
    const isLost = guest === undefined ? this.isWholeCluster : this.hasGuest(guest) === true;
    if (!isLost || this.#addresses.has(address)) return;
    this.#add(address, null);
    this.warnings.push(
      guest === undefined
        ? messages.serverIsNode({ address, node: node ?? '' })
        : messages.serverIsGuest({ address, guest: guestLabel({ ...guest, kind: guest.kind ?? 'unknown' }) }),
    );
  }
}
