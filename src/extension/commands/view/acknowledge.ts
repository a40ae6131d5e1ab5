import { systemClock } from '../../../base/clock.ts';
import { isNotOffered } from '../../../client/contractCalls.ts';
import type { Alarm } from '../../../domain/alarms/alarm.ts';
import { toSharedAlarm } from '../../../domain/alarms/sharedAcknowledgements.ts';
import { nameOf } from '../../../domain/text/actorName.ts';
import type { WriteFeature } from '../../deletion/writeFeature.ts';
import { showInfo } from '../../messages.ts';
import type { Services } from '../../services.ts';

/**
 * Quietens one alarm, by default the loudest, in the name that its server knows us by. It stays listed. Everybody who looks at
 * the same server sees it, where that server keeps acknowledgements; else it holds for this user alone.
 *
 * @param alarmId id of the alarm.
 */
export async function acknowledgeAlarm(
  services: Services,
  write: WriteFeature,
  alarmId: unknown,
): Promise<void> {
  const { alarms } = services.model;
  const open = alarms.all().filter(({ acknowledged }) => acknowledged === null);
  const alarm = typeof alarmId === 'string' ? open.find(({ id }) => id === alarmId) : open[0];
  if (alarm === undefined) {
    void showInfo('There is no alarm to acknowledge.');
    return;
  }
  if (await isShared(services, alarm)) return;
  const me = (await write.load()).desk.picture(alarm.connectionId)?.me ?? null;
  alarms.acknowledgements.add([alarm], me === null ? 'you' : nameOf(me.actor), systemClock.now());
}

/** Has the server tell everybody; `false` where it does not keep acknowledgements or cannot now. */
async function isShared({ model, registry, logger }: Services, alarm: Alarm): Promise<boolean> {
  const cluster = alarm.clusterId === null ? undefined : model.cluster(alarm.clusterId);
  const server = registry.active.get(alarm.connectionId);
  if (cluster === undefined || server?.connection.state.kind !== 'live') return false;
  try {
    await server.intent.acknowledge(cluster.key, toSharedAlarm(alarm));
    return true;
  } catch (error) {
    if (!isNotOffered(error)) {
      logger.warn('an acknowledgement could not be shared', { error });
      void showInfo('Acknowledged for you alone: the server could not keep it. The log says why.');
    }
    return false;
  }
}
