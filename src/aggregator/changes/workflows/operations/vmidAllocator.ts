import type { Disposable } from '../../../../base/lifecycle.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { isVmidFree, readNextVmid } from '../../facts/cluster/vmidAvailability.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { guestStepMessages } from './guestStepMessages.ts';

/** Allocates VMIDs for clones. */

/** A VMID that no other step of this process gets until it is disposed. */
export interface VmidReservation extends Disposable {
  readonly vmid: number;
}

/** Hands out free VMIDs. `/cluster/nextid` reserves nothing, so it returns the same number to concurrent steps. */
export class VmidAllocator {
  readonly #reserved = new Set<string>();

  /** Reserves the requested VMID, or else the lowest that is free and has no backups. Rejects with `HttpFailure`. */
  async reserve(cluster: IntentCluster, requested?: number): Promise<VmidReservation> {
    if (requested !== undefined) {
      const reservation = await this.#tryReserve(cluster, requested);
      if (reservation !== null) return reservation;
      throw new HttpFailure(
        'unexpectedShape',
        cluster.key,
        guestStepMessages.cloneVmidTaken({ vmid: requested }),
      );
    }
    const { api } = cluster;
    const avoided = await new ClusterProbe(api).reservedVmids();
    for (let vmid = await readNextVmid(api); ; vmid += 1) {
      const reservation = avoided.has(vmid) ? null : await this.#tryReserve(cluster, vmid);
      if (reservation !== null) return reservation;
    }
  }

  async #tryReserve({ key, api }: IntentCluster, vmid: number): Promise<VmidReservation | null> {
    const id = `${key}/${vmid}`;
    if (this.#reserved.has(id)) return null;
    this.#reserved.add(id);
    let isFree = false;
    try {
      isFree = await isVmidFree(api, vmid);
    } finally {
      if (!isFree) this.#reserved.delete(id);
    }
    return isFree ? { vmid, dispose: () => this.#reserved.delete(id) } : null;
  }
}
