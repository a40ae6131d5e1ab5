import type { Disposable } from '../../../base/lifecycle.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { ClusterProbe } from '../probe/clusterProbe.ts';
import { isVmidFree, readNextVmid } from '../probe/vmidAvailability.ts';

/** Allocates VMIDs for clones. */

/** A VMID that no other step of this process gets until it is disposed. */
export interface VmidReservation extends Disposable {
  readonly vmid: number;
}

/** Hands out free VMIDs. `/cluster/nextid` reserves nothing, so it returns the same number to concurrent steps. */
export class VmidAllocator {
  readonly #reserved = new Set<string>();

  /** Reserves the lowest VMID that is free and has no backups. Rejects with `HttpFailure`. */
  async reserve({ key, api }: IntentCluster): Promise<VmidReservation> {
    const backedUp = await new ClusterProbe(api).backedUpVmids();
    for (let vmid = await readNextVmid(api); ; vmid += 1) {
      const id = `${key}/${vmid}`;
      if (this.#reserved.has(id) || backedUp.has(vmid)) continue;
      this.#reserved.add(id);
      let isFree = false;
      try {
        isFree = await isVmidFree(api, vmid);
      } finally {
        if (!isFree) this.#reserved.delete(id);
      }
      if (isFree) return { vmid, dispose: () => this.#reserved.delete(id) };
    }
  }
}
