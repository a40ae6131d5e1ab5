import type { Clock } from '../../base/clock.ts';
import { parseNodeCertificates } from '../../pve/nodeCertificates.ts';
import type { PveReader } from '../../pve/pveClient.ts';
import { SlowPoller } from './slowPoller.ts';
import { withLimit } from './withLimit.ts';

/** How long the authorities are waited for; an address that does not tell its own is believed without it, milliseconds. */
const toldWithinMs = 1_000;

/** Fingerprint of the authority that signs the certificates of a cluster's nodes, as one address reports it. */
export type ReportedAuthority = SlowPoller<string>;

/** @param node name of the node that answers at the address. */
export function reportedAuthority(
  reader: PveReader,
  node: () => string | null,
  clock: Clock,
): ReportedAuthority {
  return new SlowPoller({
    clock,
    // It lives for ten years; a difference has it read anew.
    everyMs: () => Number.POSITIVE_INFINITY,
    read: async () => {
      const info = await reader.get(`/nodes/${encodeURIComponent(node() ?? 'localhost')}/certificates/info`);
      return parseNodeCertificates(info).authority?.fingerprint ?? null;
    },
  });
}

/**
 * Tells apart clusters that were set up alike, such as two sites behind gateways with the same names and addresses: each
 * cluster has made an authority of its own. That of the address which answered first counts.
 */
export class TwinCheck {
  readonly #clock: Clock;
  #first: ReportedAuthority | null = null;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Whether an address that reports the same names and addresses leads to another cluster. Never rejects. */
  async isTwin(own: ReportedAuthority): Promise<boolean> {
    this.#first ??= own;
    const first = this.#first;
    const told = Promise.all([own.readIfDue(), first.readIfDue()]);
    if (own === first) return false;
    await withLimit(told, this.#clock, toldWithinMs);
    const differ = (): boolean => own.value !== null && first.value !== null && own.value !== first.value;
    if (!differ()) return false;
    // The cluster may have a new one by now.
    await withLimit(Promise.all([own.readNow(), first.readNow()]), this.#clock, toldWithinMs);
    return differ();
  }
}
