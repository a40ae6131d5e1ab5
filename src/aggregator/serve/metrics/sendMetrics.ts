import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { NotificationService } from '../../alarms/notifications/notificationService.ts';
import type { BackupServers } from '../../collect/backupServers/backupServers.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { authorize, wholeFleet } from '../../identity/authorize.ts';
import type { StoreHealth } from '../../store/storeHealth.ts';
import { identityOf } from '../routes/identityRoutes.ts';
import { backupServerMetrics } from './backupServerMetrics.ts';
import { clusterMetrics, type ScrapedCluster } from './clusterMetrics.ts';
import { Scrape } from './metric.ts';
import { serverMetrics } from './serverMetrics.ts';
import { storageMetrics } from './storageMetrics.ts';

export interface MetricSources {
  readonly alarms: AlarmEngine;
  readonly collector: Pick<FleetCollector, 'readers'>;
  readonly notifications: Pick<NotificationService, 'statuses'> | undefined;
  readonly storeHealth: StoreHealth | null;
  readonly backupServers: Pick<BackupServers, 'all'> | undefined;
  readonly clock: Clock;
}

/** Responds with the current metrics. A key that is limited to clusters gets only their metrics. */
export async function sendMetrics(
  { alarms: engine, collector, notifications, storeHealth, backupServers, clock }: MetricSources,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<void> {
  const identity = identityOf(request);
  const [alarms, store = 'none'] = await Promise.all([engine.read(), storeHealth?.check()]);
  const alarmsOf = (key: string | null) => alarms.filter(({ cluster }) => cluster === key);
  const { model } = engine;
  const nowMs = clock.now();
  const clusters = collector.readers.flatMap(({ key }): ScrapedCluster[] => {
    const id = engine.clusterId(key);
    const entry = model.clusterEntry(id);
    const context = model.context(id, nowMs);
    if (entry === undefined || context === undefined || !authorize(identity, 'view', { cluster: key }))
      return [];
    const list: ScrapedCluster['list'] = (name) => entry.connection.connection.store.recordsOf(key, name);
    return [{ id, model, cluster: entry.record, context, alarms: alarmsOf(key), nowMs, list }];
  });
  const scrape = new Scrape();
  scrape.add([...clusterMetrics, ...storageMetrics], clusters, ({ cluster }) => ({ cluster: cluster.key }));
  const channels = notifications?.statuses().filter(({ isSender }) => isSender) ?? [];
  if (authorize(identity, 'view', wholeFleet)) {
    scrape.add(serverMetrics, [{ store, channels, alarms: alarmsOf(null) }]);
    scrape.add(backupServerMetrics, backupServers?.all ?? [], ({ name }) => ({ server: name }));
  }
  await reply.type(scrape.contentType).send(await scrape.text());
}
