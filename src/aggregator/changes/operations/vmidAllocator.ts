import type { Disposable } from '../../../base/lifecycle.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { IntentCluster } from '../intentCluster.ts';
import { clusterProbeMessages } from '../probe/clusterProbeMessages.ts';
import { isVmidFree } from '../probe/vmidAvailability.ts';

/** Allocates VMIDs for clones. */

/** A VMID that no other step of this process gets until it is disposed. */
export interface VmidReservation extends Disposable {
  readonly vmid: number;
}

/** Hands out free VMIDs. `/cluster/nextid` reserves nothing, so it returns the same number to concurrent steps. */
export class VmidAllocator {
  readonly #reserved = new Set<string>();

  /** Reserves the lowest VMID that is free. Rejects with `HttpFailure`. */
  async reserve({ key, api }: IntentCluster): Promise<VmidReservation> {
    const first = Number(await api.get('/cluster/nextid'));
    if (!Number.isSafeInteger(first) || first < 100)
      throw new HttpFailure('unexpectedShape', 'the cluster', clusterProbeMessages.noFreeVmid());
    for (let vmid = first; ; vmid += 1) {
      const id = `${key}/${vmid}`;
      if (this.#reserved.has(id)) continue;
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
