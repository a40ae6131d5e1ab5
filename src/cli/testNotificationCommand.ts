import type { ResolvedChannel } from '../aggregator/alarms/notifications/resolveNotifications.ts';
import { sendTestMessage } from '../aggregator/alarms/notifications/testNotification.ts';
import { systemClock } from '../base/clock.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages, testNotificationMessages as messages } from './cliMessages.ts';
import { CommandError, collect, createCommand, parseOptions, print, UsageError } from './commandLine.ts';
import { loadConfig, readConfigFile } from './configFile.ts';

/** Runs `proxbox-aggregator test-notification`, which sends a test message through the configured channels. */
export async function runTestNotificationCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator test-notification', messages.description())
    .usage('--config FILE [--channel NAME]')
    .option('--config <FILE>', cliHelpMessages.config())
    .option('--channel <NAME>', messages.channelOption(), collect)
    .addHelpText('after', `\n${messages.exitCodes()}`);
  const options = parseOptions<{ config?: string; channel?: readonly string[] }>(command, args);
  if (options === null) return 0;
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  const results = await Promise.all(loadChannels(options.config, options.channel).map(sendTest));
  return results.every((isSent) => isSent) ? 0 : 1;
}

/** Loads the named channels, or all. The secrets of the clusters, keys and store need not be available. */
function loadChannels(file: string, names: readonly string[] = []): readonly ResolvedChannel[] {
  const config = readConfigFile(file);
  const { store: _store, netbox: _netbox, netboxPlugin: _plugin, ...others } = config;
  const { channels } = loadConfig(file, {
    ...others,
    clusters: [],
    apiKeys: [],
    notifications: { channels: config.notifications.channels },
  }).notifications;
  if (channels.length === 0) throw new CommandError(messages.noChannels({ file }));
  const known = channels.map(({ name }) => name);
  const name = names.find((candidate) => !known.includes(candidate));
  if (name !== undefined)
    throw new CommandError(messages.unknownChannel({ file, name, known: known.join(', ') }));
  return channels.filter((channel) => names.length === 0 || names.includes(channel.name));
}

async function sendTest(config: ResolvedChannel): Promise<boolean> {
  const { name, type } = config;
  const error = await sendTestMessage(config, systemClock);
  print(error === null ? messages.sent({ name, type }) : messages.failed({ name, type, reason: error }));
  return error === null;
}
