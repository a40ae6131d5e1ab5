import * as z from 'zod';
import type { UncleanRestart } from '../../../contract/model/healthChecks.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { describeTasks } from '../../store/records/taskEvents.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

const minuteMs = 60_000;
/** How long a restart is reported. */
const reportMs = 30 * minuteMs;
/** A node may still respond for this long after it has stopped its guests. */
const shutdownMarginMs = 5 * minuteMs;
/** Uptimes are up to this old. */
const uptimeMarginMs = 30_000;

/** A node that resets can be seen offline this long after its boot began. */
const outageMarginMs = 2 * minuteMs;

/** Resolves to whether an outage of a node was recorded during a period. Times are epoch milliseconds. */
export type OutageLookup = (node: string, sinceMs: number, untilMs: number) => Promise<boolean>;

/** When a node booted, and when its uptime last advanced. */
export const nodeBootSchema = z.object({ bootMs: z.number(), seenMs: z.number() });
type NodeBoot = z.infer<typeof nodeBootSchema>;

/**
 * Finds nodes that restarted without a shutdown while no other node reported them offline, as a single host does. A
 * node runs a `stopall` task on its way down, even if it has no guests.
 */
export class RestartCheck implements BackgroundCheck {
  restarts: UncleanRestart[] = [];
  boots = new Map<string, NodeBoot>();
  /** Another aggregator may have reported an outage that this one did not see. */
  wasOutageRecorded: OutageLookup = async () => false;
  /** When each node booted on the monotonic clock, which a jump of the system clock does not move. */
  readonly #monotonicBoots = new Map<string, number>();
  /** The previous boot of each restarted node whose tasks have not been read yet. */
  readonly #unexplained = new Map<string, NodeBoot>();
  /** When each node was last seen offline. */
  readonly #returning = new Map<string, number>();
  readonly #poller: KeyedPoller<true>;
  readonly #options: CheckOptions;

  constructor(options: CheckOptions, readOffset: (node: string) => Promise<number>) {
    this.#options = options;
    this.#poller = new KeyedPoller<true>({
      ...options,
      intervalMs: () => 0,
      read: async (node) => this.#explain(node, (await readOffset(node)) * 1000),
    });
  }

  update({ records: { nodes, clusters }, mayHave }: CheckInput): Promise<void> {
    const seenMs = clusters[0]?.sections.resources.readAtMs ?? 0;
    this.restarts = this.restarts.filter(({ detectedMs }) => Math.abs(seenMs - detectedMs) < reportMs);
    for (const { name, online, uptimeSeconds, statistics } of nodes) {
      // These outages have their own alarms.
      if (online !== true || clusters[0]?.quorum.state === 'notQuorate') {
        this.boots.delete(name);
        this.#unexplained.delete(name);
        this.#returning.set(name, seenMs);
      }
      // Proxmox briefly repeats the old uptime of a node that has returned.
      if (!uptimeSeconds || Math.abs(seenMs - (this.#returning.get(name) ?? 0)) < shutdownMarginMs) continue;
      if (statistics?.state === 'stale') continue;
      const last = this.boots.get(name);
      const uptimeMs = uptimeSeconds * 1000;
      const lastUptimeMs = last === undefined ? 0 : last.seenMs - last.bootMs;
      if (uptimeMs === lastUptimeMs) continue;
      const bootMs = seenMs - uptimeMs;
      this.boots.set(name, { bootMs, seenMs });
      if (this.#hasUptimeKeptPace(name, uptimeMs) && uptimeMs > lastUptimeMs) continue;
      // A lower uptime that reaches back to before the last report is only stale data.
      if (last === undefined || bootMs < last.seenMs - shutdownMarginMs) continue;
      if (uptimeMs < lastUptimeMs - uptimeMarginMs || bootMs > last.seenMs + uptimeMarginMs)
        this.#unexplained.set(name, last);
    }
    return this.#poller.readDue(
      [...this.#unexplained.keys()].filter((node) => mayHave(`/nodes/${node}`, 'Sys.Audit')),
    );
  }

  gaps({ onlineNodes, mayHave }: CheckInput): CheckGap[] {
    return onlineNodes.flatMap((node) => {
      if (!mayHave(`/nodes/${node}`, 'Sys.Audit'))
        return readGaps('restarts', checkMessages.missingPrivilege({ privilege: 'Sys.Audit' }), { node });
      return this.#unexplained.has(node)
        ? readGaps('restarts', this.#poller.resultOf(node)?.error, { node })
        : [];
    });
  }

  #hasUptimeKeptPace(node: string, uptimeMs: number): boolean {
    const bootMs = this.#options.clock.monotonicMs() - uptimeMs;
    const lastBootMs = this.#monotonicBoots.get(node) ?? Number.NEGATIVE_INFINITY;
    this.#monotonicBoots.set(node, bootMs);
    return Math.abs(bootMs - lastBootMs) <= uptimeMarginMs;
  }

  async #explain(node: string, offsetMs: number): Promise<true | null> {
    const { get, clock } = this.#options;
    const rows = await pveApi.nodeTasks.readAll(get, {
      node,
      typefilter: 'stopall',
      source: 'all',
      limit: 10,
    });
    const last = this.#unexplained.get(node);
    const boot = this.boots.get(node);
    this.#unexplained.delete(node);
    if (last === undefined || boot === undefined) return true;
    // By the node's own clock, this is the same boot, so the aggregator's clock has changed.
    if (Math.abs(boot.bootMs + offsetMs - last.bootMs) <= uptimeMarginMs) return true;
    const sinceMs = Math.max(last.bootMs, last.seenMs - shutdownMarginMs) + offsetMs;
    if (
      describeTasks(rows).some(
        ({ type, startMs, endMs }) => type === 'stopall' && (endMs ?? startMs) >= sinceMs,
      )
    )
      return true;
    // An outage lasts until after the boot that ends it. If the store fails, the restart is reported.
    if (await this.wasOutageRecorded(node, boot.bootMs, boot.bootMs + outageMarginMs).catch(() => false))
      return true;
    const count = (this.restarts.find((restart) => restart.node === node)?.count ?? 0) + 1;
    this.restarts = [
      ...this.restarts.filter((restart) => restart.node !== node),
      { node, bootMs: boot.bootMs, detectedMs: clock.now(), count },
    ];
    return true;
  }
}
