import { minuteMs } from '../../../base/units.ts';
import type { UncleanRestart } from '../../../contract/model/healthChecks.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { uptimeMarginMs } from './nodeBoots.ts';
import type { NodeHistories } from './nodeHistories.ts';

/** How long a restart is reported. */
const reportMs = 30 * minuteMs;
/** A node may still respond for this long after it has stopped its guests. */
const shutdownMarginMs = 5 * minuteMs;

/** A node that resets can be seen offline this long after its boot began. */
const outageMarginMs = 2 * minuteMs;

/** Resolves to whether an outage of a node was recorded during a period. Times are epoch milliseconds. */
export type OutageLookup = (node: string, sinceMs: number, untilMs: number) => Promise<boolean>;

/**
 * Finds nodes that restarted without a shutdown. A node runs a `stopall` task on its way down, even if it has no guests.
 */
export class RestartCheck implements BackgroundCheck {
  /** No other node saw them leave, as with a single host, or a whole cluster in a power cut. */
  restarts: UncleanRestart[] = [];
  restartsAfterOutage: UncleanRestart[] = [];
  /** Another aggregator may have reported an outage that this one did not see. */
  wasOutageRecorded: OutageLookup = async () => false;
  readonly #nodes: NodeHistories;
  readonly #tasks: TaskHistory;
  readonly #poller: KeyedPoller<true>;
  readonly #options: CheckOptions;

  constructor(
    options: CheckOptions,
    nodes: NodeHistories,
    tasks: TaskHistory,
    readOffset: (node: string) => Promise<number>,
  ) {
    this.#options = options;
    this.#nodes = nodes;
    this.#tasks = tasks;
    this.#poller = new KeyedPoller<true>({
      ...options,
      intervalMs: () => 0,
      read: async (node) => this.#explain(node, (await readOffset(node)) * 1000),
    });
  }

  update({ records: { clusters }, onlineNodes, mayHave }: CheckInput): Promise<void> {
    const seenMs = clusters[0]?.sections.resources.readAtMs ?? 0;
    const isRecent = ({ detectedMs }: UncleanRestart): boolean => Math.abs(seenMs - detectedMs) < reportMs;
    this.restarts = this.restarts.filter(isRecent);
    this.restartsAfterOutage = this.restartsAfterOutage.filter(isRecent);
    return this.#poller.readDue(
      onlineNodes.filter(
        (node) => this.#nodes.of(node).unreportedBoot !== null && mayHave(`/nodes/${node}`, 'Sys.Audit'),
      ),
    );
  }

  gaps({ onlineNodes, mayHave }: CheckInput): CheckGap[] {
    return onlineNodes.flatMap((node) => {
      if (!mayHave(`/nodes/${node}`, 'Sys.Audit'))
        return readGaps('restarts', checkMessages.missingPrivilege({ privilege: 'Sys.Audit' }), { node });
      return this.#nodes.of(node).unreportedBoot !== null
        ? readGaps('restarts', this.#poller.resultOf(node)?.error, { node })
        : [];
    });
  }

  async #explain(node: string, offsetMs: number): Promise<true | null> {
    const { clock } = this.#options;
    const tasks = await this.#tasks.readNow(node);
    const history = this.#nodes.of(node);
    const { bootedAtMs, unreportedBoot } = history;
    history.unreportedBoot = null;
    const bootMs = history.boot?.bootMs ?? (unreportedBoot?.isAfterReportedOutage ? bootedAtMs : null);
    if (unreportedBoot === null || bootMs === null) return true;
    const { previous: last, isAfterClusterOutage, isAfterReportedOutage } = unreportedBoot;
    // By the node's own clock, this is the same boot, so the aggregator's clock has changed.
    if (Math.abs(bootMs + offsetMs - last.bootMs) <= uptimeMarginMs) return true;
    const sinceMs = Math.max(last.bootMs, last.seenMs - shutdownMarginMs) + offsetMs;
    if (tasks.some(({ type, startMs, endMs }) => type === 'stopall' && (endMs ?? startMs) >= sinceMs))
      return true;
    // An outage lasts until after the boot that ends it. If the store fails, the restart is reported.
    const wasReported =
      isAfterReportedOutage ||
      (!isAfterClusterOutage &&
        (await this.wasOutageRecorded(node, bootMs, bootMs + outageMarginMs).catch(() => false)));
    const list = wasReported ? 'restartsAfterOutage' : 'restarts';
    const count = (this[list].find((restart) => restart.node === node)?.count ?? 0) + 1;
    this[list] = [
      ...this[list].filter((restart) => restart.node !== node),
      { node, bootMs, detectedMs: clock.now(), count },
    ];
    return true;
  }
}
