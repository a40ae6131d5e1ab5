import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import { type Alarm, severityOf } from '../../../domain/alarms/alarm.ts';
import { alarmTone } from '../../../domain/alarms/alarmProminence.ts';
import { staticHeadline } from '../../../domain/alarms/alarmText.ts';
import { serverAlarmId } from '../../../domain/alarms/reportedAlarms.ts';
import { isCoveredByAcknowledgement } from '../../../domain/alarms/suppression/acknowledgement.ts';
import { toSharedAlarm } from '../../../domain/alarms/suppression/sharedAcknowledgements.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { headlineWithCluster } from '../../../domain/notifications/clusterHeadline.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import type { PickItem } from '../../host/prompts.ts';
import { silenceUiMessages as messages } from '../../silences/silenceUiMessages.ts';
import { escapeIcons } from '../../text/markdown.ts';
import { toneIcons } from '../../text/rowFormatting.ts';
import { knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { toSuppressionFields } from './callClusterServer.ts';
import { promptForSuppressionOptions, type SuppressionOptions } from './promptForSuppressionOptions.ts';

/**
 * Prompts for an alarm, a duration and a comment, and acknowledges the alarm.
 *
 * @param argument the id of an alarm, or a row whose alarms the user can choose from.
 */
export async function acknowledgeAlarm(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const candidates = unacknowledgedAlarms(model, argument);
  if (candidates.length === 0) return void context.host.notify('info', messages.noAlarmToAcknowledge());
  const alarm = candidates.length === 1 ? candidates[0] : await pickAlarm(context, candidates);
  if (alarm === undefined) return;
  const title = messages.acknowledgeTitle({ alarm: alarmLabel(model, alarm) });
  const options = await promptForSuppressionOptions(context, title, {
    label: messages.untilAlarmEnds(),
    isDefault: true,
  });
  if (options === undefined) return;
  // The alarm may have worsened while the prompts were open. Acknowledge only what the user saw.
  const current = model.alarms
    .all()
    .find((other) => isCoveredByAcknowledgement(acknowledgedScopeOf(alarm), acknowledgedScopeOf(other)));
  if (current === undefined) return void context.host.notify('warning', messages.alarmChanged());
  await saveAcknowledgement(context, current, options);
}

/**
 * Acknowledges an alarm without prompts, for key bindings and other extensions.
 *
 * @param argument as for {@link acknowledgeAlarm}. The most severe of the matching alarms is acknowledged.
 */
export async function acknowledgeImmediately(context: FlowContext, argument: unknown): Promise<void> {
  const [alarm] = unacknowledgedAlarms(context.model, argument);
  if (alarm === undefined) return void context.host.notify('info', messages.noAlarmToAcknowledge());
  await saveAcknowledgement(context, alarm, { durationMs: null, comment: null });
}

function unacknowledgedAlarms(model: FleetModel, argument: unknown): readonly Alarm[] {
  const alarms = model.alarms
    .all()
    .filter(({ acknowledged, advisory }) => acknowledged === null && advisory === undefined);
  const rowId = knownRecordId(model, argument);
  if (rowId !== null)
    return alarms.filter(({ clusterId, recordId }) => clusterId === rowId || recordId === rowId);
  if (typeof argument !== 'string') return alarms;
  return alarms.filter((alarm) => alarm.id === argument || toSharedAlarm(alarm).alarm === argument);
}

/** Returns the headline of an alarm with its cluster. */
export function alarmLabel(model: FleetModel, alarm: Alarm): string {
  return headlineWithCluster(model, alarm, staticHeadline(alarm));
}

function acknowledgedScopeOf(alarm: Alarm) {
  return { id: alarm.id, severity: severityOf(alarm), guests: alarm.guests.map(({ id }) => id) };
}

/** Returns the item that represents an alarm in a picker. */
export function alarmItem(model: FleetModel, alarm: Alarm): PickItem & { readonly alarm: Alarm } {
  const icon = severityOf(alarm) === 'info' ? 'info' : toneIcons[alarmTone(alarm)];
  return {
    label: `$(${icon}) ${escapeIcons(alarmLabel(model, alarm))}`,
    detail: escapeIcons(alarm.explanation),
    alarm,
  };
}

async function pickAlarm({ model, host }: FlowContext, alarms: readonly Alarm[]): Promise<Alarm | undefined> {
  const items = alarms.map((alarm) => alarmItem(model, alarm));
  return (await host.pick(items, { placeHolder: messages.selectAlarm() }))?.alarm;
}

/**
 * Stores the acknowledgment on the aggregator for all its users. If that fails, the alarm stays unacknowledged, because
 * its notifications continue. The request does not depend on the stream, which a phone that just woke up still lacks.
 */
async function saveAcknowledgement(
  context: FlowContext,
  alarm: Alarm,
  options: SuppressionOptions,
): Promise<void> {
  const { model, host, logger } = context;
  const cluster = serverAlarmId(alarm) === null ? model.cluster(alarm.clusterId ?? '')?.key : null;
  const server = context.server(alarm.connectionId);
  if (cluster === undefined || server === undefined) return saveLocally(context, alarm, options);
  try {
    const fields = toSuppressionFields(context, alarm.connectionId, options);
    await server.intent.acknowledge(cluster, { ...toSharedAlarm(alarm), ...fields });
  } catch (error) {
    if (isUnsupportedRoute(error)) {
      // Only a server that evaluates alarms can send notifications.
      if (server.connection.store.alarmsOf(cluster) !== undefined)
        void host.notify('info', messages.acknowledgedLocally());
      return saveLocally(context, alarm, options);
    }
    logger.warn('Failed to store an acknowledgment on the aggregator', { error });
    const text = messages.acknowledgeFailed({ reason: formatIntentError(error, server.name) });
    void host
      .notify('error', text, { local: messages.acknowledgeLocally() })
      .then((choice) => choice && saveLocally(context, alarm, options));
  }
}

function saveLocally(context: FlowContext, alarm: Alarm, options: SuppressionOptions): void {
  const me = context.poller.snapshot(alarm.connectionId)?.me ?? null;
  const nowMs = context.clock.now();
  context.model.alarms.acknowledgements.add([alarm], me === null ? 'you' : actorName(me.actor), nowMs, {
    comment: options.comment,
    expiresAtMs: options.durationMs === null ? null : nowMs + options.durationMs,
  });
}
