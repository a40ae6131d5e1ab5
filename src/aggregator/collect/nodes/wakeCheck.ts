import { hourMs } from '../../../base/units.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

/** Finds the nodes without a Wake-on-LAN address. Only a node itself reports that, so it must be known before it fails. */
export class WakeCheck implements BackgroundCheck {
  /** Sorted. A node keeps its last result while it is offline. */
  nodesWithoutWake: string[] = [];
  readonly #poller: KeyedPoller<boolean>;

  constructor({ get, ...options }: CheckOptions) {
    this.#poller = new KeyedPoller({
      ...options,
      intervalMs: () => hourMs,
      read: async (node) => {
        const hasAddress = Boolean((await pveApi.nodeConfig.read(get, { node })).wakeonlan);
        const others = this.nodesWithoutWake.filter((other) => other !== node);
        this.nodesWithoutWake = hasAddress ? others : [...others, node].sort();
        return hasAddress;
      },
    });
  }

  update({ records: { nodes }, onlineNodes, mayHave }: CheckInput): Promise<void> {
    // Another node must send the packet.
    return this.#poller.readDue(nodes.length > 1 && mayHave('/', 'Sys.Audit') ? onlineNodes : []);
  }

  /** No alarm depends on the result. */
  gaps(): CheckGap[] {
    return [];
  }
}
