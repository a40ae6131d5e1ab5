import { alarmRoutes } from '../../../contract/alarmRoutes.ts';
import {
  type AlarmSeverity,
  alarmSeverities,
  isAtLeast,
} from '../../../contract/model/alarms/alarmSeverity.ts';
import { alarmIdVariants } from '../../../contract/model/alarms/suppressionScope.ts';
import { describeGaps } from '../../../domain/advisories/attentionItems.ts';
import type { AdvisoryMonitor } from '../../alarms/advisories/advisoryMonitor.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { AlarmRecorder } from '../../alarms/engine/alarmRecorder.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { authorize } from '../../identity/authorize.ts';
import { unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { checkClusters } from './attentionRoutes.ts';
import { identityOf } from './identityRoutes.ts';

export interface AlarmRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly advisories: AdvisoryMonitor;
  readonly recorder: AlarmRecorder | undefined;
  readonly collector: Pick<FleetCollector, 'readers'>;
}

const defaultLimit = 200;

/** Registers the routes for reading the current alarms and their history. */
export function registerAlarmRoutes(
  registrar: RouteRegistrar,
  { alarms, advisories, recorder, collector }: AlarmRoutesOptions,
): void {
  const requireCluster = (cluster: string | undefined): void => {
    if (cluster !== undefined && !collector.readers.some(({ key }) => key === cluster))
      throw unknownCluster();
  };

  registrar.route(alarmRoutes.alarms, async ({ query }, request) => {
    requireCluster(query.cluster);
    const severities = selectedSeverities(query);
    const identity = identityOf(request);
    const entries =
      query.advisories === 'true'
        ? await checkClusters({ alarms, advisories }, request, query.cluster, null)
        : null;
    const current = await alarms.read(query.cluster, { withAdvisories: entries !== null });
    return {
      ...(entries !== null && describeGaps(alarms.model, entries)),
      alarms: current.filter(
        ({ cluster, severity }) => authorize(identity, 'view', { cluster }) && severities.includes(severity),
      ),
    };
  });

  if (recorder === undefined) return;
  registrar.route(alarmRoutes.alarmHistory, async ({ query }, request) => {
    const { cluster, since, until, before, limit = defaultLimit } = query;
    requireCluster(cluster);
    await recorder.flush();
    const filter = {
      clusters: cluster === undefined ? identityOf(request).clusters : [cluster],
      severities: selectedSeverities(query),
      ids: query.id === undefined ? undefined : alarmIdVariants(query.id),
      withAdvisories: query.advisories === 'true',
      sinceMs: since,
      untilMs: until,
      beforeRow: before === undefined ? undefined : Number(before),
    };
    const occurrences = await recorder.store.page(filter, limit + 1);
    const page = occurrences.slice(0, limit);
    return {
      persistence: recorder.store.backend,
      retentionDays: recorder.config.retentionDays,
      alarms: page.map(({ alarm: { acknowledgement: _omitted, ...alarm }, endedMs }) => ({
        ...alarm,
        endedMs,
      })),
      next: occurrences.length > limit ? String(page.at(-1)?.row) : null,
    };
  });
}

function selectedSeverities(query: {
  readonly severity?: AlarmSeverity | undefined;
  readonly minSeverity?: AlarmSeverity | undefined;
}): AlarmSeverity[] {
  const { severity: exact, minSeverity = 'info' } = query;
  return alarmSeverities.filter(
    (severity) => (exact ?? severity) === severity && isAtLeast(severity, minSeverity),
  );
}
