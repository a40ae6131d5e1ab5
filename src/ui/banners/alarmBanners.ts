import type { Banner } from '../../contract/pages/pageElements.ts';
import { timedText } from '../../contract/timedText.ts';
import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import { isOutage } from '../../domain/alarms/alarmCauses.ts';
import { type AlarmKind, alarmKind } from '../../domain/alarms/alarmKinds.ts';
import {
  alarmTone,
  countedAlarms,
  isPresentProblem,
  needsAttention,
} from '../../domain/alarms/alarmProminence.ts';
import { headlineWithAge, staticHeadline } from '../../domain/alarms/alarmText.ts';
import { allClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { headlineWithCluster } from '../../domain/notifications/clusterHeadline.ts';
import { announceAlarms } from '../alarms/alarmAnnouncement.ts';
import { alarmsInScope, alarmsOfRecord, isFullyLoaded } from '../alarms/alarmScope.ts';
import { allClearState } from '../alarms/noAlarmsLine.ts';
import { bannerMessages } from './bannerMessages.ts';

/**
 * Returns at most one banner for the top of a page: the most severe alarm and the number of other critical ones (or
 * warnings, if none is critical), or what could not be checked, with a link to the Alarms page.
 *
 * @param clusters one cluster, or all of them.
 * @param recordId for the page of a node, guest or storage: limits the banner to alarms that affect it.
 * @param isFleetPage includes the servers that have not reported any cluster.
 * @param preferredAlarmKinds the alarms that concern the selected tab, which take precedence within their severity.
 */
export function alarmBanners(
  model: FleetModel,
  clusters: readonly ClusterEntry[],
  recordId: string | null = null,
  isFleetPage = false,
  preferredAlarmKinds: readonly AlarmKind[] = [],
): Banner[] {
  const [entry] = clusters;
  const scope = isFleetPage || clusters.length > 1 ? allClusters : entry?.id;
  if (scope === undefined) return [];
  if (recordId !== null && entry !== undefined) {
    const alarms = alarmsOfRecord(model, entry, recordId);
    return primaryAlarmBanners(
      model,
      alarms,
      model.record(recordId) === undefined ? entry.id : recordId,
      preferredAlarmKinds,
    );
  }
  const alarms = alarmsInScope(model, scope);
  // Having no spare quorum votes is only an informational alarm, but it still rules out the all-clear.
  const isAllClear = alarms.every((alarm) => !isPresentProblem(alarm) && alarm.kind !== 'noVoteMargin');
  if (!isAllClear || !isFullyLoaded(model, scope))
    return primaryAlarmBanners(model, alarms, scope, preferredAlarmKinds);
  const { tone, icon, label } = allClearState(model, scope, alarms);
  if (tone === 'ok' || tone === 'busy') return [];
  return [
    {
      ...commonBannerFields(alarms, scope),
      id: 'allClear',
      tone,
      icon,
      summary: label,
      reason: null,
      sinceMs: null,
    },
  ];
}

/** Returns the banner for a server's own alarms, such as a failed connection. */
export function serverAlarmBanners(model: FleetModel, connectionId: string): Banner[] {
  const alarms = model.alarms
    .all()
    .filter((alarm) => alarm.clusterId === null && alarm.connectionId === connectionId);
  return primaryAlarmBanners(model, alarms, allClusters, []);
}

/** Summarizes the most severe alarms of these clusters for screen readers. */
export function alarmAnnouncement(model: FleetModel, clusters: readonly ClusterEntry[]): string {
  return announceAlarms(
    model,
    clusters.flatMap(({ id }) => alarmsInScope(model, id)),
  );
}

/** Returns the alarm to show. A cluster-wide outage takes precedence on every tab, because it blocks other fixes.
 * An advisory gets no banner, because it can last for weeks. */
function primaryAlarm(
  alarms: readonly Alarm[],
  preferredAlarmKinds: readonly AlarmKind[],
): Alarm | undefined {
  const urgent = alarms.filter(isPresentProblem);
  const [worst] = urgent;
  if (worst === undefined) return alarms.find(({ advisory }) => advisory === undefined);
  if (worst.tone !== 'warn' && alarmKind(worst.kind).scope === 'cluster') return worst;
  return (
    urgent.find(
      (alarm) => preferredAlarmKinds.includes(alarm.kind) && severityOf(alarm) === severityOf(worst),
    ) ?? worst
  );
}

function primaryAlarmBanners(
  model: FleetModel,
  alarms: readonly Alarm[],
  scope: string,
  preferredAlarmKinds: readonly AlarmKind[],
): Banner[] {
  const alarm = primaryAlarm(alarms, preferredAlarmKinds);
  if (alarm === undefined) return [];
  const { id, icon, sinceMs, explanation, nextStep, subject } = alarm;
  const others = alarms.filter((other) => other !== alarm).map(severityOf);
  const count = others.filter((severity) => severity === 'critical').length;
  const warnings =
    severityOf(alarm) === 'warning' ? others.filter((severity) => severity === 'warning').length : 0;
  const addContext = (text: string): string => {
    const headline =
      scope === allClusters || subject === null ? headlineWithCluster(model, alarm, text) : text;
    if (count > 0) return bannerMessages.withMoreCritical({ headline, count });
    return warnings === 0 ? headline : bannerMessages.withMoreWarnings({ headline, count: warnings });
  };
  const common = commonBannerFields(alarms, scope);
  return [
    {
      ...common,
      buttons: [
        ...common.buttons,
        ...alarm.actions.filter(
          ({ action }) => action.kind === 'dataLoss' || action.kind === 'recoverGuests',
        ),
      ],
      id,
      tone: alarmTone(alarm),
      icon: needsAttention(alarm) ? icon : 'info',
      summary: addContext(staticHeadline(alarm)),
      ...(sinceMs === null
        ? {}
        : { timedCondition: timedText((age) => addContext(headlineWithAge(alarm, age))) }),
      reason: explanation,
      ...(isOutage(alarm) && { isReasonRequired: true }),
      nextStep: needsAttention(alarm) && nextStep !== '' ? nextStep : null,
      sinceMs,
    },
  ];
}

function commonBannerFields(
  alarms: readonly Alarm[],
  scope: string,
): Pick<Banner, 'nextStep' | 'buttons' | 'isOneLine'> {
  const count = countedAlarms(alarms).length;
  const label = count === 0 ? bannerMessages.showDetails() : bannerMessages.showAlarms({ count });
  return {
    isOneLine: true,
    nextStep: null,
    buttons: alarms.length === 0 ? [] : [{ label, action: { kind: 'alarms', id: scope } }],
  };
}
