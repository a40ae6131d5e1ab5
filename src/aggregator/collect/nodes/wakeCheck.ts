import type { Clock } from '../../../base/clock.ts';
import { hourMs } from '../../../base/units.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

/** Spreads the first reads of a cluster's nodes, and with them all later ones. */
const pauseMs = 10_000;

/** Finds the nodes without a Wake-on-LAN address. Only a node itself reports that, so it must be known before it fails. */
export class WakeCheck implements BackgroundCheck {
  /** Sorted. A node keeps its last result while it is offline. */
  nodesWithoutWake: string[] = [];
  readonly #poller: KeyedPoller<boolean>;
  readonly #clock: Clock;
  readonly #admitted = new Set<string>();
  /** On the monotonic clock. */
  #nextAdmissionMs = Number.NEGATIVE_INFINITY;

  constructor({ get, ...options }: CheckOptions) {
    this.#clock = options.clock;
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
    const readable = nodes.length > 1 && mayHave('/', 'Sys.Audit') ? onlineNodes : [];
    const next = readable.find((node) => !this.#admitted.has(node));
    if (next !== undefined && this.#clock.monotonicMs() >= this.#nextAdmissionMs) {
      this.#admitted.add(next);
      this.#nextAdmissionMs = this.#clock.monotonicMs() + pauseMs;
    }
    return this.#poller.readDue(readable.filter((node) => this.#admitted.has(node)));
  }

  /** No alarm depends on the result. */
  gaps(): CheckGap[] {
    return [];
  }
}
