import type { Disposable } from '../../../../base/lifecycle.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { newVmidFindings } from '../../checks/feasibility/newVmidFindings.ts';
import { preflightMessages } from '../../checks/feasibility/preflightMessages.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';

/** Allocates VMIDs for clones. */

/** A VMID that no other step of this process gets until it is disposed. */
export interface VmidReservation extends Disposable {
  readonly vmid: number;
}

/** Hands out free VMIDs. `/cluster/nextid` reserves nothing, so it returns the same number to concurrent steps. */
export class VmidAllocator {
  readonly #reserved = new Set<string>();

  /** Reserves the requested VMID, or else the next that is available and has no backups. Rejects with `HttpFailure`. */
  async reserve({ key, api }: IntentCluster, requested?: number): Promise<VmidReservation> {
    const probe = new ClusterProbe(api);
    const isReserved = (vmid: number | null): boolean => this.#reserved.has(`${key}/${vmid}`);
    let vmid: number;
    // Another step may have reserved it during the search.
    do vmid = requested ?? (await probe.nextVmid({ has: isReserved }));
    while (requested === undefined && isReserved(vmid));
    if (isReserved(vmid))
      throw new HttpFailure('unexpectedShape', key, preflightMessages.vmidTaken({ vmid }));
    const id = `${key}/${vmid}`;
    this.#reserved.add(id);
    try {
      const [refusal] = await newVmidFindings(new ClusterProbe(api), vmid);
      if (refusal !== undefined) throw new HttpFailure('unexpectedShape', key, refusal.message);
    } catch (error) {
      this.#reserved.delete(id);
      throw error;
    }
    return { vmid, dispose: () => this.#reserved.delete(id) };
  }
}
