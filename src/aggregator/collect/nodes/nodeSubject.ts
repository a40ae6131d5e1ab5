import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { uncleanRestartSchema } from '../../../contract/model/healthChecks.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { isNotReporting } from '../../../domain/states/nodeStates.ts';
import type { BackgroundCheck, CheckInput } from '../checks/check.ts';
import { canRunChecks } from '../checks/check.ts';
import type { RoundResults } from '../model/clusterParts.ts';
import type { ClusterRounds } from '../rounds/clusterRounds.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import type { TaskHistory } from '../tasks/taskHistory.ts';
import { ClockCheck, readClockOffset } from './clockCheck.ts';
import { nodeBootSchema } from './nodeBoots.ts';
import { NodeHistories } from './nodeHistories.ts';
import { OwnReports } from './ownReports.ts';
import { RestartCheck } from './restartCheck.ts';
import { ServiceCheck } from './serviceCheck.ts';
import { WakeCheck } from './wakeCheck.ts';

export const savedNodesSchema = z.object({
  restarts: z.array(uncleanRestartSchema).catch([]),
  restartsAfterOutage: z.array(uncleanRestartSchema).optional().catch(undefined),
  nodesWithoutWake: z.array(z.string()).optional().catch(undefined),
  boots: z.record(z.string(), nodeBootSchema).catch({}),
  idleHost: z.string().nullable().catch(null),
  /** The quorum device, and the version of the Corosync configuration that has it. */
  quorumDevice: z
    .object({ algorithm: z.string().nullable(), host: z.string().nullable(), version: z.number().nullable() })
    .nullable()
    .catch(null),
});
type SavedNodes = z.infer<typeof savedNodesSchema>;

/** Boot times change with every round, and every change of the saved state is a write. */
const bootSaveIntervalMs = 4 * 60_000;

/** A node that has just booted or rejoined is given this long to send its first statistics. */
const firstStatisticsMs = 2 * 60_000;

/** The call that reboots or shuts down a node. */
const nodePowerPath = /^\/nodes\/([^/]+)\/status$/;
const serviceStartPath = /^\/nodes\/([^/]+)\/services\/[^/]+\/start$/;

/** Tracks the shutdowns, restarts, clocks and services of a cluster's nodes. */
export class NodeSubject implements Subject<SavedNodes> {
  readonly checks: readonly BackgroundCheck[];
  readonly restarts: RestartCheck;
  readonly histories = new NodeHistories();
  /** `null` for a token that may not read nodes. */
  readonly ownReports: OwnReports | null;
  readonly #clock: Clock;
  readonly #clocks: ClockCheck;
  readonly #services: ServiceCheck;
  readonly #wake: WakeCheck;
  readonly #rounds: ClusterRounds;
  #idleHost: string | null = null;
  #savedBoots: SavedNodes['boots'] = {};

  constructor(context: SubjectContext, tasks: TaskHistory) {
    const { reader, rounds, clock } = context;
    const readOffset = (node: string): Promise<number> =>
      context.inBackground((get) => readClockOffset(get, clock, node));
    this.#rounds = rounds;
    this.#clock = clock;
    this.ownReports = reader.onlyMyGuests
      ? null
      : new OwnReports({
          clock,
          changed: context.changed,
          recordUptime: (node, seconds) =>
            this.histories.of(node).recordBootTime(clock.now() - seconds * 1000),
          endpoints: reader.endpoints,
          isRoutingSplit: () => rounds.conflictingViews.length > 0,
          lacksStatistics: (name) =>
            context.records().nodes.some((node) => node.name === name && lacksStatistics(node, clock.now())),
        });
    this.#clocks = new ClockCheck(context, readOffset);
    this.#services = new ServiceCheck(context);
    this.#wake = new WakeCheck(context);
    this.restarts = new RestartCheck(context, this.histories, tasks, readOffset);
    this.checks = reader.onlyMyGuests ? [] : [this.#clocks, this.#services, this.restarts, this.#wake];
    tasks.onDidRead((list) => this.histories.recordTasks(list, clock.now()));
    rounds.onDidSetClockBack((jumpMs) => {
      for (const history of this.histories.byName.values()) history.shift(-jumpMs);
    });
    reader.endpoints.onDidWrite((path) => {
      const serviceNode = serviceStartPath.exec(path)?.[1];
      if (serviceNode !== undefined) this.#services.invalidate(decodeURIComponent(serviceNode));
      const node = nodePowerPath.exec(path)?.[1];
      if (node === undefined) return;
      this.histories.of(decodeURIComponent(node)).shutdown.recordRequest(clock.now());
      // This node may be the only endpoint, and may go down before the next round.
      context.publishNow();
    });
  }

  /** Processes the responses that a round has just merged into its lists. */
  recordResults(results: RoundResults, nowMs: number): void {
    if (results.status !== undefined) this.histories.recordMembers(this.#rounds.parts, nowMs);
    this.histories.recordUptimes(this.#rounds.parts, nowMs, this.#clock.monotonicMs());
  }

  readInBackground(records: FleetRecords): void {
    if (!canRunChecks(records)) return;
    const { nodes, guests } = records;
    const host = nodes.length === 1 ? nodes[0] : undefined;
    // Guests that the shutdown itself stops count as running.
    if (host?.shutdownSinceMs == null)
      this.#idleHost = guests.every(({ status }) => status === 'stopped') ? (host?.name ?? null) : null;
  }

  inputs(): SubjectInputs {
    return {
      nodeHistory: (node) => {
        const { shutdown, statistics, bootedAtMs, returnedAtMs } = this.histories.of(node);
        const ownReport = this.ownReports?.of(node);
        return {
          shutdownSinceMs: shutdown.sinceMs,
          statistics: statistics.record,
          ...(bootedAtMs !== null && { bootedAtMs }),
          ...(returnedAtMs !== null && { returnedAtMs }),
          ...(ownReport && { ownReport }),
        };
      },
    };
  }

  evaluate(input: CheckInput): Partial<HealthChecks> {
    return {
      clockOffsets: this.#clocks.offsets,
      stoppedServices: this.#services.stopped(input),
      ...this.#savedResults(),
      idleHost: this.#idleHost,
    };
  }

  save(): SavedNodes {
    const boots = new Map(
      [...this.histories.byName].flatMap(([node, { boot }]) =>
        boot === null ? [] : [[node, boot] as const],
      ),
    );
    const { qdevice, qdeviceVersion: version } = this.#rounds.parts;
    const isCurrent =
      boots.size === Object.keys(this.#savedBoots).length &&
      [...boots].every(([node, { seenMs, bootMs }]) => {
        const savedMs = this.#savedBoots[node]?.seenMs ?? 0;
        return bootMs < savedMs && seenMs - savedMs < bootSaveIntervalMs;
      });
    if (!isCurrent) this.#savedBoots = Object.fromEntries(boots);
    return {
      ...this.#savedResults(),
      boots: this.#savedBoots,
      idleHost: this.#idleHost,
      quorumDevice: qdevice?.present ? { algorithm: qdevice.algorithm, host: qdevice.host, version } : null,
    };
  }

  restore({
    restarts,
    restartsAfterOutage = [],
    nodesWithoutWake = [],
    boots,
    idleHost,
    quorumDevice,
  }: SavedNodes): void {
    this.restarts.restarts = restarts;
    this.restarts.restartsAfterOutage = restartsAfterOutage;
    this.#wake.nodesWithoutWake = nodesWithoutWake;
    for (const [node, boot] of Object.entries(boots)) this.histories.of(node).restore(boot);
    this.#idleHost = idleHost;
    if (quorumDevice !== null) this.#rounds.restoreQuorumDevice(quorumDevice);
  }

  #savedResults(): Pick<HealthChecks, 'restarts' | 'restartsAfterOutage' | 'nodesWithoutWake'> {
    const { restarts, restartsAfterOutage } = this.restarts;
    const { nodesWithoutWake } = this.#wake;
    return {
      restarts,
      ...(restartsAfterOutage.length > 0 && { restartsAfterOutage }),
      ...(nodesWithoutWake.length > 0 && { nodesWithoutWake }),
    };
  }
}

function lacksStatistics(node: ClusterNode, nowMs: number): boolean {
  return (
    isNotReporting(node) && nowMs - Math.max(node.bootedAtMs ?? 0, node.returnedAtMs ?? 0) > firstStatisticsMs
  );
}
