import type { Clock } from '../../../base/clock.ts';
import { roundWithHysteresis } from '../../../base/hysteresis.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { collectMessages } from '../collectMessages.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { toFleetError } from '../toFleetError.ts';

/** Compares the clocks of a cluster's nodes with each other and with the aggregator's. */

const clusterKey = 'cluster';
const intervalsMs = { synchronized: 5 * 60_000, other: 60_000 };
/** A slower response would make the measurement too imprecise. */
const maxRoundTripMs = 4_000;
/** The offsets that raise an alarm, which ends at half of them. The aggregator's own clock may be the wrong one. */
const limitsSeconds = { node: 10, cluster: 120 };

/** Returns how many seconds a node's clock is ahead of the aggregator's. `get` must not queue the request. */
export async function readClockOffset(get: CheckOptions['get'], clock: Clock, node: string): Promise<number> {
  const sentMs = clock.now();
  const seconds = (await pveApi.nodeTime.read(get, { node })).time;
  if (seconds == null) throw new Error(collectMessages.unexpectedFormat());
  if (Math.abs(clock.now() - sentMs) > maxRoundTripMs) throw new Error(checkMessages.slowClock());
  return seconds + 0.5 - (sentMs + clock.now()) / 2_000;
}

/** Finds clocks that are wrong. All nodes are read together, so that a jump of our own clock affects them equally. */
export class ClockCheck implements BackgroundCheck {
  offsets: HealthChecks['clockOffsets'] = [];
  /** The error of each node's last read. */
  readonly #poller: KeyedPoller<ReadonlyMap<string, string | null>>;
  #nodes: readonly string[] = [];
  /** A booting node joins its cluster before its API responds. */
  #wasNodeUnreachable = false;

  constructor({ clock, changed }: CheckOptions, readOffset: (node: string) => Promise<number>) {
    this.#poller = new KeyedPoller<ReadonlyMap<string, string | null>>({
      clock,
      changed,
      read: async () => {
        const errors = new Map<string, string | null>();
        const measured = new Map<string, number>();
        this.#wasNodeUnreachable = false;
        for (const node of this.#nodes) {
          try {
            measured.set(node, await readOffset(node));
            errors.set(node, null);
          } catch (error) {
            const { code, message } = toFleetError(error, clock.now(), null);
            errors.set(node, message);
            this.#wasNodeUnreachable ||= code === 'nodeUnreachable' || code === 'timeout';
          }
        }
        this.#compare(measured);
        return errors;
      },
      intervalMs: (errors) =>
        this.offsets.length === 0 &&
        !this.#wasNodeUnreachable &&
        this.#nodes.every((node) => errors.has(node))
          ? intervalsMs.synchronized
          : intervalsMs.other,
    });
  }

  update({ onlineNodes, records }: CheckInput): Promise<void> {
    this.#nodes = onlineNodes;
    this.offsets = this.offsets.filter(
      ({ node }) => node === null || records.nodes.some(({ name }) => name === node),
    );
    return this.#poller.readDue([clusterKey]);
  }

  gaps({ onlineNodes }: CheckInput): CheckGap[] {
    return onlineNodes.flatMap((node) =>
      readGaps('clock', this.#poller.value(clusterKey)?.get(node), { node }),
    );
  }

  #compare(measured: ReadonlyMap<string, number>): void {
    if (measured.size === 0) return;
    // The reference is the aggregator's clock if any node confirms it, and otherwise the median of the nodes.
    const sorted = [...measured.values()].sort((a, b) => Math.abs(a) - Math.abs(b));
    const reference =
      sorted.find((seconds) => Math.abs(seconds) < limitsSeconds.node / 2) ??
      sorted[Math.floor((sorted.length - 1) / 2)] ??
      0;
    const judge = (node: string | null, seconds: number, limit: number): HealthChecks['clockOffsets'] => {
      const last = this.offsets.find((offset) => offset.node === node);
      if (last !== undefined && node !== null && measured.size === 1 && Math.abs(reference) >= limit / 2)
        return [last];
      if (Math.abs(seconds) < (last === undefined ? limit : limit / 2)) return [];
      return [{ node, seconds: roundWithHysteresis(seconds, last?.seconds, 1, 3) ?? 0 }];
    };
    this.offsets = [
      ...judge(null, reference, limitsSeconds.cluster),
      ...[...measured].flatMap(([node, seconds]) => judge(node, seconds - reference, limitsSeconds.node)),
      ...this.offsets.filter(({ node }) => node !== null && !measured.has(node)),
    ];
  }
}
