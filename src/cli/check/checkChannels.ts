import { detectService } from '../../aggregator/alarms/notifications/channels/detectService.ts';
import { coversCluster } from '../../aggregator/alarms/notifications/resolveNotifications.ts';
import type { ResolvedConfig } from '../../aggregator/config/config.ts';
import { checkMessages } from './checkMessages.ts';
import type { CheckResult } from './checkResult.ts';

/** Returns warnings about channel settings that are valid but would lose messages. It sends nothing. */
export function checkChannels({ clusters, notifications: { channels } }: ResolvedConfig): CheckResult[] {
  const names = clusters.map(({ name }) => name);
  const warnings: string[] = [];
  for (const channel of channels) {
    const { name } = channel;
    const type = channel.type === 'webhook' ? detectService(channel.target.url) : null;
    if (type !== null) warnings.push(checkMessages.channelType({ name, type }));
    for (const cluster of channel.clusters ?? [])
      if (!names.includes(cluster)) warnings.push(checkMessages.channelClusterUnknown({ name, cluster }));
  }
  for (const cluster of channels.length === 0 ? [] : [...names, null])
    if (!channels.some((channel) => coversCluster(channel, cluster)))
      warnings.push(
        cluster === null
          ? checkMessages.noChannelForAggregator()
          : checkMessages.noChannelForCluster({ cluster }),
      );
  return warnings.map((message) => ({ state: 'warning', subject: 'notifications', message }));
}
