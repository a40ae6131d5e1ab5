import type { Clock } from '../../../base/clock.ts';
import { metricsRoutes } from '../../../contract/fleet/metricsRoutes.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { NotificationService } from '../../alarms/notifications/notificationService.ts';
import type { BackupServers } from '../../collect/backupServers/backupServers.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { authorize, wholeFleet } from '../../identity/authorize.ts';
import type { StoreHealth } from '../../store/storeHealth.ts';
import { backupServerMetrics } from '../metrics/backupServerMetrics.ts';
import { clusterMetrics, type ScrapedCluster } from '../metrics/clusterMetrics.ts';
import { Scrape } from '../metrics/metric.ts';
import { serverMetrics } from '../metrics/serverMetrics.ts';
import { storageMetrics } from '../metrics/storageMetrics.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';

export interface MetricsRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly collector: Pick<FleetCollector, 'readers'>;
  readonly notifications: Pick<NotificationService, 'statuses'> | undefined;
  readonly storeHealth: StoreHealth | null;
  readonly backupServers: Pick<BackupServers, 'all'> | undefined;
  readonly clock: Clock;
}

/** Registers `GET /metrics`. A key that is limited to clusters gets only their metrics. */
export function registerMetricsRoutes(
  registrar: RouteRegistrar,
  { alarms: engine, collector, notifications, storeHealth, backupServers, clock }: MetricsRoutesOptions,
): void {
  registrar.route(metricsRoutes.metrics, async (_input, request, reply) => {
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
  });
}
