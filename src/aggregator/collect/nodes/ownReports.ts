import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import type { PveClusterStatusRow } from '../../../pve/clusterStatus.ts';
import type { EndpointSet } from '../endpoints/endpointSet.ts';

type OwnReport = ClusterNode['ownReport'];

/** A request that Proxmox forwards to a dead node would otherwise wait for 30s. */
const timeoutMs = 3_000;
/** A member is not asked again after a failure, and a busy one needs seconds to list its guests. */
const memberTimeoutMs = 10_000;
const intervalMs = 10_000;
/** A node that has not responded this many times in a row is asked less often. */
const maxQuickAttempts = 30;
const slowIntervalMs = 60_000;
/** Requests to dead nodes must leave connections free for the rounds. */
const maxConcurrency = 3;

interface Inquiry {
  /** Whether the node is asked at its own address. */
  readonly isDirect: boolean;
  /** Whether the node has quorum, and is asked only because its statistics are missing. */
  readonly isMember: boolean;
  report: OwnReport;
  /** On the monotonic clock. */
  dueMs: number;
  failures: number;
  isInFlight: boolean;
}

export interface OwnReportOptions {
  readonly clock: Clock;
  readonly endpoints: Pick<EndpointSet, 'getFromNode' | 'hasWorkingAddress'>;
  readonly recordUptime: (node: string, seconds: number) => void;
  /** Whether a load balancer sends requests to both sides of a partition. */
  readonly isRoutingSplit: () => boolean;
  readonly lacksStatistics: (node: string) => boolean;
  readonly changed: () => void;
}

/**
 * Asks the nodes without quorum or statistics what they are running. Corosync lists an isolated node exactly as a dead
 * one, and Proxmox only repeats the last status of its guests. A healthy cluster causes no request.
 */
export class OwnReports {
  readonly #options: OwnReportOptions;
  #inquiries = new Map<string, Inquiry>();

  constructor(options: OwnReportOptions) {
    this.#options = options;
  }

  /** Returns `undefined` unless the node responded when it was last asked. */
  of(node: string): OwnReport {
    return this.#inquiries.get(node)?.report;
  }

  /**
   * Starts the requests that are due, and discards the reports of nodes that need none.
   *
   * @param status the current member list, which is empty if it could not be read.
   * @returns a promise that never rejects if a node is asked for the first time, otherwise `null`.
   */
  ask(status: readonly PveClusterStatusRow[]): Promise<unknown> | null {
    const nowMs = this.#options.clock.monotonicMs();
    const lacksQuorum = status.some(({ quorate }) => quorate === false);
    const before = this.#inquiries;
    this.#inquiries = new Map();
    for (const { type, name, online } of status) {
      const isMember = !lacksQuorum && online !== false;
      if (type !== 'node' || name === null || (isMember && !this.#options.lacksStatistics(name))) continue;
      const known = before.get(name);
      const isDirect = this.#options.endpoints.hasWorkingAddress(name);
      // A report is outdated after a pause in polling, and once the node's address has failed or recovered.
      const isCurrent =
        known?.isDirect === isDirect && known.isMember === isMember && nowMs - known.dueMs < slowIntervalMs;
      this.#inquiries.set(
        name,
        isCurrent
          ? known
          : { isDirect, isMember, report: undefined, dueMs: nowMs, failures: 0, isInFlight: false },
      );
    }
    const due = [...this.#inquiries].filter(([, { dueMs, isInFlight }]) => !isInFlight && dueMs <= nowMs);
    for (const [, inquiry] of due) inquiry.isInFlight = true;
    due.sort(([, a], [, b]) => a.failures - b.failures);
    const work = forEachBounded(due, maxConcurrency, ([node, inquiry]) => this.#read(node, inquiry));
    return due.some(([node, inquiry]) => before.get(node) !== inquiry) ? work : null;
  }

  async #read(node: string, inquiry: Inquiry): Promise<void> {
    const { clock, endpoints, changed } = this.#options;
    const sentMs = clock.monotonicMs();
    const previous = inquiry.report;
    let hasFailed = false;
    const get: PveGet = (path) =>
      endpoints
        .getFromNode(node, path, inquiry.isMember ? memberTimeoutMs : timeoutMs)
        .catch((error: unknown) => {
          hasFailed = true;
          throw error;
        });
    // pveproxy serves the status itself, so it shows that a node is running even if pvedaemon cannot list the guests.
    const readUptime = async () =>
      (await pveApi.nodeStatus.read(get, { node }).catch(() => null))?.uptime ?? null;
    // One lost request must not turn running guests into guests that are down.
    const uptime =
      (await readUptime()) ?? (previous === undefined || inquiry.isDirect ? null : await readUptime());
    if (uptime !== null) {
      this.#options.recordUptime(node, uptime);
      // The guest lists can take longer than a round waits.
      inquiry.report ??= { runningVmids: [], stoppedVmids: [] };
    }
    inquiry.report = uptime === null && !inquiry.isDirect ? undefined : await readGuests(get, node);
    inquiry.failures = inquiry.report === undefined ? inquiry.failures + 1 : 0;
    inquiry.dueMs = sentMs + (inquiry.failures < maxQuickAttempts ? intervalMs : slowIntervalMs);
    // If only some requests reach the node, its state would alternate for the rest of its outage.
    // A container that blocks pvestatd also blocks the guest list, and each attempt would hold a pvedaemon worker.
    if (hasFailed && (inquiry.isMember || this.#options.isRoutingSplit())) {
      inquiry.report = undefined;
      inquiry.dueMs = Number.POSITIVE_INFINITY;
    }
    inquiry.isInFlight = false;
    if (!deepEqual(previous, inquiry.report)) changed();
  }
}

async function readGuests(get: PveGet, node: string): Promise<OwnReport> {
  const lists = await Promise.all(
    (['qemu', 'lxc'] as const).map((kind) => pveApi.nodeGuests.read(get, { node, kind }).catch(() => null)),
  );
  const guests = lists.flatMap((list) => list?.rows ?? []).sort((a, b) => a.vmid - b.vmid);
  const withStatus = (wanted: string): number[] =>
    guests.flatMap((guest) => (guest.status === wanted ? guest.vmid : []));
  return { runningVmids: withStatus('running'), stoppedVmids: withStatus('stopped') };
}
