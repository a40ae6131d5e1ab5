import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { isReplicaStorage } from './nodeVolumes.ts';

/** Looks up the guests, nodes and storages in one version of a cluster's records. */
export class ClusterLayout {
  readonly records: FleetRecords;
  #guests: ReadonlyMap<number, Guest> | undefined;

  constructor(records: FleetRecords) {
    this.records = records;
  }

  get isReadable(): boolean {
    const { clusters, nodes } = this.records;
    return clusters[0]?.freshness.error === null && nodes.some(({ online }) => online === true);
  }

  /** When the guests were listed. `null` if that failed, or without quorum, where their nodes can be outdated. */
  get listedAtMs(): number | null {
    const [cluster] = this.records.clusters;
    if (!this.isReadable || cluster?.sections.resources.state !== 'read') return null;
    return cluster.quorum.state === 'notQuorate' ? null : cluster.sections.resources.readAtMs;
  }

  guest(vmid: number): Guest | undefined {
    this.#guests ??= new Map(this.records.guests.map((guest) => [guest.vmid, guest]));
    return this.#guests.get(vmid);
  }

  /** Returns whether a guest is listed, or its deletion is unconfirmed. */
  mayExist(vmid: number): boolean {
    return this.guest(vmid) !== undefined || unlistedVmids(this.records.clusters[0]).has(vmid);
  }

  node(name: string | null | undefined): ClusterNode | undefined {
    return this.records.nodes.find((node) => node.name === name);
  }

  isOnline(name: string | null | undefined): boolean {
    return this.node(name)?.online === true;
  }

  /** Returns a guest's node if it is online. */
  sourceOf(vmid: number): string | null {
    const node = this.guest(vmid)?.node ?? null;
    return this.isOnline(node) ? node : null;
  }

  /** Returns the responding storages of a node that can hold replicas. */
  replicaStorages(node: string): string[] {
    if (!this.isOnline(node)) return [];
    return this.records.storages.flatMap((storage) =>
      storage.node === node && isReplicaStorage(storage) ? storage.name : [],
    );
  }
}
