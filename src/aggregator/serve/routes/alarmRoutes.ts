import type { Clock } from '../../../base/clock.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { alarmRoutes } from '../../../contract/alarms/alarmRoutes.ts';
import {
  type AlarmSeverity,
  alarmSeverities,
  isAtLeast,
} from '../../../contract/model/alarms/alarmSeverity.ts';
import { alarmIdVariants } from '../../../contract/model/alarms/suppressionScope.ts';
import { describeGaps } from '../../../domain/alarms/advisories/attentionItems.ts';
import type { AdvisoryMonitor } from '../../alarms/advisories/advisoryMonitor.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { AlarmRecorder } from '../../alarms/engine/alarmRecorder.ts';
import type { EvidenceService } from '../../alarms/evidence/evidenceService.ts';
import type { FleetCollector } from '../../collect/collector.ts';
import { authorize } from '../../identity/authorize.ts';
import type { AlarmOccurrence } from '../../store/records/alarmStore.ts';
import { unknownCluster } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { checkClusters } from './attentionRoutes.ts';
import { identityOf } from './identityRoutes.ts';

export interface AlarmRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly advisories: AdvisoryMonitor;
  readonly recorder: AlarmRecorder | undefined;
  readonly evidence: Pick<EvidenceService, 'ensure'> | undefined;
  readonly collector: Pick<FleetCollector, 'readers'>;
  readonly clock: Clock;
}

const defaultLimit = 200;
const evidenceTimeoutMs = 10_000;

/** Registers the routes for reading the current alarms and their history. */
export function registerAlarmRoutes(
  registrar: RouteRegistrar,
  { alarms, advisories, recorder, evidence: evidenceService, collector, clock }: AlarmRoutesOptions,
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
      alarms: current
        .filter(
          ({ cluster, severity }) =>
            authorize(identity, 'view', { cluster }) && severities.includes(severity),
        )
        .map((alarm) => {
          const evidence = alarms.evidenceOf(alarm);
          const explainedBy = alarms.causeOf(alarm);
          return { ...alarm, ...(evidence && { evidence }), ...(explainedBy && { explainedBy }) };
        }),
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
      alarms: page.map(toWireOccurrence),
      next: occurrences.length > limit ? String(page.at(-1)?.row) : null,
    };
  });

  registrar.route(alarmRoutes.alarmEvidence, async ({ query: { id, at } }, request) => {
    const identity = identityOf(request);
    const ids = alarmIdVariants(id);
    const findCurrent = async () =>
      (await alarms.read(undefined, { withAdvisories: true })).find(
        (alarm) =>
          ids.includes(alarm.id) &&
          authorize(identity, 'view', { cluster: alarm.cluster }) &&
          alarm.sinceMs <= (at ?? alarm.sinceMs),
      );
    const found = await findCurrent();
    if (found?.cluster != null && evidenceService !== undefined)
      await waitWithTimeout(evidenceService.ensure(found.cluster, found.id), clock, evidenceTimeoutMs);
    // The evidence can change the remedies.
    const current = found && (await findCurrent());
    if (current !== undefined) {
      const { acknowledgement: _omitted, ...alarm } = current;
      const evidence = alarms.evidenceOf(current);
      return { alarm: { ...alarm, endedMs: null, ...(evidence && { evidence }) } };
    }
    await recorder.flush();
    const period = { sinceMs: undefined, untilMs: at, beforeRow: undefined };
    const filter = {
      ...period,
      clusters: identity.clusters,
      severities: alarmSeverities,
      ids,
      withAdvisories: true,
    };
    const [occurrence] = await recorder.store.page(filter, 1);
    return { alarm: occurrence === undefined ? null : toWireOccurrence(occurrence) };
  });
}

function toWireOccurrence({
  alarm: { acknowledgement: _omitted, ...alarm },
  endedMs,
  evidence,
}: AlarmOccurrence) {
  return { ...alarm, endedMs, ...(evidence && { evidence: evidence.evidence }) };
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
