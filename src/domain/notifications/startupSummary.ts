import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { severityOf } from '../alarms/alarm.ts';
import { staticHeadline } from '../alarms/alarmText.ts';
import { allClusters } from '../fleet/clusterNames.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { headlineWithCluster } from './clusterHeadline.ts';
import { notificationMessages } from './notificationMessages.ts';
import { escapeLinks } from './notificationText.ts';
import type { Notification, NotificationSettings } from './notificationTypes.ts';

/** Shows one notification at startup for the critical alarms that already exist. */

/** How long to wait for the first data before showing the summary. */
const startupDelayMs = 10_000;
/** How long a cluster that is still loading can delay the summary. */
const maxStartupDelayMs = 60_000;
const loadingCheckMs = 1_000;
const maxNames = 3;

export interface StartupSummaryOptions {
  readonly model: FleetModel;
  readonly clock: Clock;
  readonly settings: Pick<NotificationSettings, 'isEnabled'>;
  /** Returns whether a cluster already has a notification of its own. */
  readonly hasReported: (clusterId: string) => boolean;
  readonly notify: (notification: Notification) => void;
}

/**
 * Shows one notification at startup for all clusters that already have an unacknowledged critical alarm, because
 * those alarms cause no transition.
 */
export function scheduleStartupSummary({
  model,
  clock,
  settings,
  hasReported,
  notify,
}: StartupSummaryOptions): Disposable {
  return afterFirstData(model, clock, () => {
    if (!settings.isEnabled('startup')) return;
    const alarms = model.alarms
      .all()
      .filter(
        (alarm) =>
          severityOf(alarm) === 'critical' && alarm.clusterId !== null && alarm.acknowledged === null,
      );
    const worstByCluster = new Map([...alarms].reverse().map((alarm) => [alarm.clusterId ?? '', alarm]));
    const failing = alarms.filter(
      (alarm) => worstByCluster.get(alarm.clusterId ?? '') === alarm && !hasReported(alarm.clusterId ?? ''),
    );
    const [worst] = failing;
    if (worst === undefined || worst.clusterId === null) return;
    const headlines = failing
      .slice(0, maxNames)
      .map((alarm) => escapeLinks(headlineWithCluster(model, alarm, staticHeadline(alarm))));
    const more = failing.length - headlines.length;
    const list = [
      ...headlines,
      ...(more > 0 ? [notificationMessages.moreClusters({ count: more })] : []),
    ].join('; ');
    notify({
      kind: 'startup',
      transition: 'start',
      eventId: ['start', ...failing.map(({ id }) => id).sort()].join(' '),
      severity: 'critical',
      text: notificationMessages.startupSummary({ count: failing.length, alarms: list }),
      buttons: [
        {
          label: notificationMessages.showAlarms(),
          command: 'proxbox.showAlarms',
          argument: failing.length === 1 ? worst.clusterId : allClusters,
        },
      ],
      isRelevant: () => {
        const reported = new Set(failing.map(({ id }) => id));
        return model.alarms.all().some(({ id, acknowledged }) => reported.has(id) && acknowledged === null);
      },
    });
  });
}

function afterFirstData(model: FleetModel, clock: Clock, callback: () => void): Disposable {
  const deadlineMs = clock.monotonicMs() + maxStartupDelayMs;
  const check = (): void => {
    if (isLoading(model) && clock.monotonicMs() < deadlineMs) timer = clock.setTimeout(check, loadingCheckMs);
    else callback();
  };
  let timer = clock.setTimeout(check, startupDelayMs);
  return { dispose: () => timer.dispose() };
}

/** Whether the first read of a connection or of a cluster's guests has neither succeeded nor failed. */
function isLoading(model: FleetModel): boolean {
  return (
    model.connections.some(({ connection }) => connection.state.kind === 'connecting') ||
    model
      .clusters()
      .some(
        ({ record }) => record.freshness.error === null && record.sections.resources.state === 'notLoaded',
      )
  );
}
