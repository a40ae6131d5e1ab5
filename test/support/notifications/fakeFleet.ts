import type { AlarmFeed } from '../../../src/aggregator/alarms/engine/alarmFeed.ts';
import type { Channel } from '../../../src/aggregator/alarms/notifications/channels/channel.ts';
import type { Notice } from '../../../src/aggregator/alarms/notifications/noticeKinds.ts';
import { NotificationService } from '../../../src/aggregator/alarms/notifications/notificationService.ts';
import type { ClusterObject } from '../../../src/aggregator/alarms/notifications/relatedAlarms.ts';
import {
  approvalNotice,
  type PendingApprovalRequest,
} from '../../../src/aggregator/changes/workflows/notices/approvalNotice.ts';
import type { StoreChanges } from '../../../src/aggregator/store/changes/storeChanges.ts';
import type { OutboxStore } from '../../../src/aggregator/store/records/outboxStore.ts';
import type { Clock } from '../../../src/base/clock.ts';
import { deepEqual } from '../../../src/base/deepEqual.ts';
import { Emitter } from '../../../src/base/event.ts';
import { type Disposable, toDisposable } from '../../../src/base/lifecycle.ts';
import { nullLogger } from '../../../src/base/logger.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import type { FakeClock } from '../fakeClock.ts';

/** Builds an alarm about a node of the cluster `prod`. Its kind is `nodeLost` by default. */
export function nodeAlarm(node: string, fields: Partial<FleetAlarm> = {}): FleetAlarm {
  const { kind = 'nodeLost', cluster = 'prod' } = fields;
  return {
    id: `${kind} node:${cluster}/${node}`,
    kind,
    severity: 'critical',
    cluster,
    subject: node,
    summary: `${node} offline`,
    explanation: 'HA will restart 1 guest.',
    nextStep: 'Check the power.',
    guests: [{ vmid: 101, name: 'web-1' }],
    sinceMs: Date.UTC(2026, 0, 1),
    acknowledgement: null,
    ...fields,
  };
}

/** Builds an alarm about the cluster `prod` as a whole. */
export function clusterWideAlarm(kind: string, fields: Partial<FleetAlarm> = {}): FleetAlarm {
  return nodeAlarm('prod', { kind, id: `${kind} cluster:prod`, summary: kind, ...fields });
}

/** An aggregator's notification service that a test can kill. */
export interface FakeAggregator {
  readonly service: NotificationService;
  /** The alarms that the service has raised about itself. */
  ownAlarms(): readonly FleetAlarm[];
  /** Returns whether it has sent a heartbeat in the last three seconds. */
  hasHeartbeat(): boolean;
  /** Keeps its alarms and the time of its data as they are now, until the result is disposed of. */
  stallPolling(): Disposable;
  /** Stops its timers, store and channels without any cleanup. */
  kill(): void;
}

/** The alarms of a fleet as a test sets them, for any number of aggregators. */
export class FakeFleet {
  /** Whether the absence of an alarm proves its end. */
  isReadable = true;
  isProgressing = true;
  /** Whether the guests and HA are still on their first load. */
  isIncomplete = false;
  /** The nodes that respond although they have an alarm. A node without one has returned, and responds too. */
  respondingNodes: readonly string[] = [];
  /** The nodes that have restarted without a shutdown. */
  restartedNodes: readonly string[] = [];
  removedCluster: string | null = null;
  requests: readonly PendingApprovalRequest[] = [];
  notices: readonly Notice[] = [];
  /** The guests and storages that several clusters have. Each list is one object. */
  sameObjects: readonly (readonly ClusterObject[])[] = [];
  /** The number of aggregators that keep the fleet polled. */
  watchCount = 0;
  readonly #clock: FakeClock;
  readonly #changed = new Emitter<void>();
  #alarms: readonly FleetAlarm[] = [];

  constructor(clock: FakeClock) {
    this.#clock = clock;
  }

  set(...alarms: FleetAlarm[]): void {
    this.#alarms = alarms;
    this.#changed.fire();
  }

  /** Creates a service without channels. */
  createAggregator(
    store: OutboxStore,
    channelOf: (name: string) => Channel,
    clusters = ['prod'],
    changes?: StoreChanges,
  ): FakeAggregator {
    let isAlive = true;
    let heartbeatAtMs = Number.NEGATIVE_INFINITY;
    let ownAlarms: readonly FleetAlarm[] = [];
    let stalled: { readonly alarms: readonly FleetAlarm[]; readonly atMs: number } | null = null;
    const never = new Promise<never>(() => undefined);
    const whileAlive =
      <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
      (...args: Args): Promise<Result> =>
        isAlive ? call(...args).then((result) => (isAlive ? result : never)) : never;
    const clock: Clock = {
      now: () => this.#clock.now(),
      monotonicMs: () => this.#clock.monotonicMs(),
      setTimeout: (callback, delayMs) => this.#clock.setTimeout(() => isAlive && callback(), delayMs),
    };
    const alarms: AlarmFeed = {
      all: () => [...(stalled?.alarms ?? this.#alarms), ...ownAlarms],
      isIncomplete: () => this.isIncomplete,
      statusReadAtMs: () => stalled?.atMs ?? clock.now(),
      canConfirmEnd: ({ cluster }) => cluster === null || this.isReadable,
      setServerAlarms: (_, own) => {
        ownAlarms = own;
      },
      onDidChange: (listener) => this.#changed.event(() => isAlive && listener()),
    };
    const service = new NotificationService({
      alarms,
      polling: {
        pollIntervalMs: () => 5_000,
        hasLeftBackupTarget: () => false,
        lostGuestsOf: () => [],
        hasDismissedGuest: () => false,
        whyUnchecked: () => undefined,
        hasBootedSince: () => false,
        isOnlyIsolated: ({ id, kind, subject }) =>
          kind === 'nodeLost' &&
          (this.respondingNodes.includes(subject) || !alarms.all().some((alarm) => alarm.id === id)),
        hasRestartedSince: (_cluster, node) => this.restartedNodes.includes(node),
        hasCluster: (key) => key !== this.removedCluster,
        clusters: () => clusters,
        isCutOff: () => false,
        isProgressing: () => this.isProgressing,
        watch: () => {
          this.watchCount += 1;
          return toDisposable(() => this.watchCount--);
        },
      },
      store: { ...store, claim: whileAlive(store.claim), save: whileAlive(store.save) },
      changes,
      heartbeatReceiver: {
        async request() {
          heartbeatAtMs = clock.now();
        },
        dispose: () => undefined,
      },
      listNotices: async () => [...this.requests.map(approvalNotice), ...this.notices],
      findCounterparts: (object) =>
        this.sameObjects
          .find((list) => list.some((other) => deepEqual(other, object)))
          ?.filter(({ cluster }) => cluster !== object.cluster) ?? [],
      openChannel: ({ name }) => {
        const channel = channelOf(name);
        return {
          send: whileAlive((notification) => channel.send(notification)),
          prepareResend: (...args) => channel.prepareResend?.(...args) ?? null,
          dispose: () => channel.dispose(),
        };
      },
      clock,
      logger: nullLogger,
      random: () => 0.99,
    });
    return {
      service,
      ownAlarms: () => ownAlarms,
      hasHeartbeat: () => clock.now() - heartbeatAtMs < 3_000,
      stallPolling: () => {
        stalled = { alarms: this.#alarms, atMs: clock.now() };
        return toDisposable(() => {
          stalled = null;
        });
      },
      kill() {
        isAlive = false;
      },
    };
  }
}
