import { createFleetPolling } from '../../../src/aggregator/alarms/notifications/fleetPolling.ts';
import { NotificationService } from '../../../src/aggregator/alarms/notifications/notificationService.ts';
import { transientOutboxStore } from '../../../src/aggregator/store/records/outboxStore.ts';
import type { WatchedCluster } from '../alarmSimulation/watchedCluster.ts';
import { channelConfig, RecordingChannel } from './recordingChannel.ts';

/** Sends the alarms of a simulated cluster through one channel and returns that channel. */
export async function notifyCluster(
  { engine, feed, collector, clock, logger }: WatchedCluster,
  settings: { readonly notifyWhenUnreachable?: boolean } = {},
): Promise<RecordingChannel> {
  const channel = new RecordingChannel(clock);
  await new NotificationService({
    alarms: feed,
    polling: createFleetPolling(collector, engine, clock, () => 5_000),
    store: transientOutboxStore,
    listNotices: async () => [],
    openChannel: () => channel,
    clock,
    logger,
    random: () => 0.5,
  }).update({ channels: [{ ...channelConfig('ops'), ...settings }], heartbeat: null });
  return channel;
}
