import { alarmRoutes } from '../../contract/alarmRoutes.ts';
import { canAccessCluster } from '../../contract/clusterLimit.ts';
import { isAtLeast } from '../../contract/model/fleetAlarm.ts';
import type { AlarmEngine } from '../alarms/alarmEngine.ts';
import type { FleetCollector } from '../collector.ts';
import { identityOf } from './identityRoutes.ts';
import { unknownCluster } from './replyError.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

export interface AlarmRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly collector: Pick<FleetCollector, 'readers'>;
}

/** Registers the routes for reading alarms. */
export function registerAlarmRoutes(
  registrar: RouteRegistrar,
  { alarms, collector }: AlarmRoutesOptions,
): void {
  registrar.route(
    alarmRoutes.alarms,
    async ({ query: { cluster, severity, minSeverity = 'info' } }, request) => {
      if (cluster !== undefined && !collector.readers.some(({ key }) => key === cluster))
        throw unknownCluster();
      const current = await alarms.read(cluster);
      return {
        alarms: current.filter(
          (alarm) =>
            canAccessCluster(identityOf(request), alarm.cluster) &&
            (severity ?? alarm.severity) === alarm.severity &&
            isAtLeast(alarm.severity, minSeverity),
        ),
      };
    },
  );
}
