import { systemClock } from '../../../base/clock.ts';
import { isUnsupportedRoute } from '../../../client/contractCalls.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { toSharedAlarm } from '../../../domain/alarms/sharedAcknowledgements.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import type { ChangesFeature } from '../../changes/changesFeature.ts';
import { showInfo } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { editorCommandMessages } from '../editorCommandMessages.ts';

/**
 * Acknowledges an alarm on behalf of the current user. The alarm stays listed. If the aggregator stores acknowledgments, all its
 * users see this one. Otherwise it applies only to this user.
 *
 * @param alarmId the alarm to acknowledge. Defaults to the most severe one.
 */
export async function acknowledgeAlarm(
  services: Services,
  changes: ChangesFeature,
  alarmId: unknown,
): Promise<void> {
  const { alarms } = services.model;
  const unacknowledged = alarms.all().filter(({ acknowledged }) => acknowledged === null);
  const alarm =
    typeof alarmId === 'string' ? unacknowledged.find(({ id }) => id === alarmId) : unacknowledged[0];
  if (alarm === undefined) {
    void showInfo(editorCommandMessages.noAlarmToAcknowledge());
    return;
  }
  if (await tryShareAcknowledgement(services, alarm)) return;
  const me = (await changes.load()).poller.snapshot(alarm.connectionId)?.me ?? null;
  alarms.acknowledgements.add([alarm], me === null ? 'you' : actorName(me.actor), systemClock.now());
}

/** Stores the acknowledgment on the aggregator. Returns `false` if that is unsupported or fails. */
async function tryShareAcknowledgement(
  { model, registry, logger }: Services,
  alarm: Alarm,
): Promise<boolean> {
  const cluster = alarm.clusterId === null ? undefined : model.cluster(alarm.clusterId);
  const server = registry.active.get(alarm.connectionId);
  if (cluster === undefined || server?.connection.state.kind !== 'live') return false;
  try {
    await server.intent.acknowledge(cluster.key, toSharedAlarm(alarm));
    return true;
  } catch (error) {
    if (!isUnsupportedRoute(error)) {
      logger.warn('Failed to share an acknowledgment', { error });
      void showInfo(editorCommandMessages.acknowledgedLocally());
    }
    return false;
  }
}
