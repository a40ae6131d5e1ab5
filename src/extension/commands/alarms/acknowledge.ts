import { systemClock } from '../../../base/clock.ts';
import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import { isCoveredByAcknowledgement } from '../../../domain/alarms/acknowledgement.ts';
import { type Alarm, severityOf } from '../../../domain/alarms/alarm.ts';
import { alarmTone } from '../../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../../domain/alarms/alarmText.ts';
import { serverAlarmId } from '../../../domain/alarms/reportedAlarms.ts';
import { toSharedAlarm } from '../../../domain/alarms/sharedAcknowledgements.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { headlineWithCluster } from '../../../domain/notifications/clusterHeadline.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import { silenceUiMessages as messages } from '../../../ui/silences/silenceUiMessages.ts';
import { escapeIcons } from '../../../ui/text/markdown.ts';
import { toneIcons } from '../../../ui/text/rowFormatting.ts';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import { showInfo, showWarning } from '../../dialogs.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { knownRecordId } from '../knownRecord.ts';
import { toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions, type SuppressionOptions } from './promptForSuppressionOptions.ts';

/**
 * Prompts for an alarm, a duration and a comment, and acknowledges the alarm.
 *
 * @param argument the id of an alarm, or a row whose alarms the user can choose from.
 */
export async function acknowledgeAlarm(
  services: Services,
  changes: ChangesFeature,
  argument: unknown,
): Promise<void> {
  const { model } = services;
  const candidates = unacknowledgedAlarms(model, argument);
  if (candidates.length === 0) return void showInfo(messages.noAlarmToAcknowledge());
  const alarm = candidates.length === 1 ? candidates[0] : await pickAlarm(model, candidates);
  if (alarm === undefined) return;
  const title = messages.acknowledgeTitle({ alarm: labelOf(model, alarm) });
  const options = await promptForSuppressionOptions(title, {
    label: messages.untilAlarmEnds(),
    isDefault: true,
  });
  if (options === undefined) return;
  // The alarm may have worsened while the prompts were open. Acknowledge only what the user saw.
  const current = model.alarms
    .all()
    .find((other) => isCoveredByAcknowledgement(acknowledgedScopeOf(alarm), acknowledgedScopeOf(other)));
  if (current === undefined) return void showWarning(messages.alarmChanged());
  await saveAcknowledgement(services, changes, current, options);
}

/**
 * Acknowledges an alarm without prompts, for key bindings and other extensions.
 *
 * @param argument as for {@link acknowledgeAlarm}. The most severe of the matching alarms is acknowledged.
 */
export async function acknowledgeImmediately(
  services: Services,
  changes: ChangesFeature,
  argument: unknown,
): Promise<void> {
  const [alarm] = unacknowledgedAlarms(services.model, argument);
  if (alarm === undefined) return void showInfo(messages.noAlarmToAcknowledge());
  await saveAcknowledgement(services, changes, alarm, { durationMs: null, comment: null });
}

function unacknowledgedAlarms(model: FleetModel, argument: unknown): readonly Alarm[] {
  const alarms = model.alarms.all().filter(({ acknowledged }) => acknowledged === null);
  const rowId = knownRecordId(model, argument);
  if (rowId !== null)
    return alarms.filter(({ clusterId, recordId }) => clusterId === rowId || recordId === rowId);
  if (typeof argument !== 'string') return alarms;
  return alarms.filter((alarm) => alarm.id === argument || toSharedAlarm(alarm).alarm === argument);
}

function labelOf(model: FleetModel, alarm: Alarm): string {
  return headlineWithCluster(model, alarm, staticHeadline(alarm));
}

function acknowledgedScopeOf(alarm: Alarm) {
  return { id: alarm.id, severity: severityOf(alarm), guests: alarm.guests.map(({ id }) => id) };
}

async function pickAlarm(model: FleetModel, alarms: readonly Alarm[]): Promise<Alarm | undefined> {
  const items = alarms.map((alarm) => ({
    label: `$(${severityOf(alarm) === 'info' ? 'info' : toneIcons[alarmTone(alarm)]}) ${escapeIcons(labelOf(model, alarm))}`,
    detail: escapeIcons(alarm.explanation),
    alarm,
  }));
  return (await showQuickPick(items, { placeHolder: messages.selectAlarm() }))?.alarm;
}

/** Stores the acknowledgment on the aggregator for all its users if possible, and otherwise only for this user. */
async function saveAcknowledgement(
  services: Services,
  changes: ChangesFeature,
  alarm: Alarm,
  options: SuppressionOptions,
): Promise<void> {
  if (await tryShareAcknowledgement(services, alarm, options)) return;
  const me = (await changes.load()).poller.snapshot(alarm.connectionId)?.me ?? null;
  const nowMs = systemClock.now();
  services.model.alarms.acknowledgements.add([alarm], me === null ? 'you' : actorName(me.actor), nowMs, {
    comment: options.comment,
    expiresAtMs: options.durationMs === null ? null : nowMs + options.durationMs,
  });
}

/** Returns `false` if the server does not store acknowledgments or the request fails. */
async function tryShareAcknowledgement(
  services: Services,
  alarm: Alarm,
  options: SuppressionOptions,
): Promise<boolean> {
  const { model, registry, logger } = services;
  const cluster = serverAlarmId(alarm) === null ? model.cluster(alarm.clusterId ?? '')?.key : null;
  const server = registry.active.get(alarm.connectionId);
  if (cluster === undefined || server?.connection.state.kind !== 'live') return false;
  try {
    const fields = toSuppressionFields(services, alarm.connectionId, options);
    await server.intent.acknowledge(cluster, { ...toSharedAlarm(alarm), ...fields });
    return true;
  } catch (error) {
    if (!isUnsupportedRoute(error)) {
      logger.warn('Failed to store an acknowledgment on the aggregator', { error });
      void showWarning(messages.acknowledgedLocally());
    }
    return false;
  }
}
