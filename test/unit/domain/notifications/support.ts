import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { NotificationKind } from '../../../../src/domain/alarms/alarmKinds.ts';
import { notificationMessages } from '../../../../src/domain/notifications/notificationMessages.ts';
import { NotificationMonitor } from '../../../../src/domain/notifications/notificationMonitor.ts';
import type { Notification } from '../../../../src/domain/notifications/notificationTypes.ts';
import { PredictionMonitor } from '../../../../src/domain/prediction/predictionMonitor.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildResource,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openModel } from '../../ui/support.ts';

export interface NotificationFixtureOptions {
  readonly connections?: readonly string[];
  readonly records?: Partial<FleetRecords>;
  readonly cluster?: ClusterOverrides;
}

const fiveNodes = ['pve1', 'pve2', 'pve3', 'pve4', 'pve5'];

/** Opens five nodes with nine HA resources on pve4, through one or more connections, and starts monitoring them. */
export async function openNotificationFixture({
  connections = ['c0'],
  records: extraRecords,
  cluster: initialCluster = {},
}: NotificationFixtureOptions = {}) {
  const records: Partial<FleetRecords> = {
    nodes: fiveNodes.map((name, index) => buildNode(name, { ip: `10.0.0.${index + 1}` })),
    resources: Array.from({ length: 9 }, (_unused, index) => buildResource(101 + index, { node: 'pve4' })),
    guests: [
      ...Array.from({ length: 9 }, (_unused, index) => buildGuest(101 + index, { node: 'pve4' })),
      buildGuest(201, { node: 'pve4', haManaged: 'notManaged', haState: null }),
      buildGuest(202, { node: 'pve4', haManaged: 'notManaged', haState: null }),
    ],
    ...extraRecords,
  };
  const fiveNodeQuorum = { votes: 5, expectedVotes: 5, neededVotes: 3, margin: 2 };
  let overrides: ClusterOverrides = {
    ...initialCluster,
    quorum: { ...fiveNodeQuorum, ...initialCluster.quorum },
  };
  const fixture = openModel(
    Object.fromEntries(
      connections.map((id) => [id, { clusters: [buildCluster('prod', overrides)], ...records }]),
    ),
  );
  const { clock, model } = fixture;
  const pausedConnections = new Set<string>();
  const mutedKinds = new Set<NotificationKind>();
  const notifications: Notification[] = [];
  const predictions = new PredictionMonitor(model, clock);
  const monitor = new NotificationMonitor({
    model,
    clock,
    settings: {
      isEnabled: (kind) => !mutedKinds.has(kind),
      stuckAfterMs: 180_000,
      disarmReminderMs: 1_800_000,
    },
    notify: (notification) => notifications.push(notification),
  });
  const send = (upserted: Partial<FleetRecords>, removed: string[] = []): void => {
    const nowMs = clock.now();
    const clusterOverrides = {
      ...overrides,
      freshness: { lastSuccessMs: nowMs, lastAttemptMs: nowMs, ...overrides.freshness },
    };
    for (const id of connections)
      if (!pausedConnections.has(id))
        fixture.connections[id]?.change(
          { clusters: [buildCluster('prod', clusterOverrides)], ...upserted },
          removed,
          nowMs,
        );
  };
  return {
    ...fixture,
    monitor,
    /** Notification kinds that are turned off. */
    mutedKinds: mutedKinds,
    /** Connections that receive no updates. */
    pausedConnections: pausedConnections,
    /** Changes the cluster and other records, as of now. */
    change(cluster: ClusterOverrides, upserted: Partial<FleetRecords> = {}, removed: string[] = []): void {
      overrides = { ...overrides, ...cluster, quorum: { ...overrides.quorum, ...cluster.quorum } };
      send(upserted, removed);
    },
    /** Advances the clock while polling the cluster every five seconds. */
    async advance(ms: number): Promise<void> {
      for (let left = ms; left > 0; left -= 5_000) {
        await clock.advance(Math.min(5_000, left));
        send({});
      }
      await clock.advance(300);
    },
    /** Returns the texts of the notifications since the last call. */
    texts: (): string[] => notifications.splice(0).map(({ text }) => text),
    /** Returns the explanation of the most severe alarm, which the notification's button shows. */
    explanation: (): string => model.alarms.all()[0]?.explanation ?? '',
    /** Returns the notifications since the last call. */
    takeNotifications: (): Notification[] => notifications.splice(0),
    close(): void {
      monitor.dispose();
      predictions.dispose();
      model.dispose();
    },
  };
}

/** Builds the expected text of a notification about an alarm. */
export function alarmNotification(cluster: string, headline: string): string {
  return notificationMessages.alarm({ cluster, headline });
}

/** Returns a pattern for a notification about an alarm whose headline contains a text. */
export function notificationPattern(cluster: string, headline: string): RegExp {
  return messagePattern(notificationMessages.alarm, {
    cluster,
    headline: inOrder('', headline, ''),
  });
}
