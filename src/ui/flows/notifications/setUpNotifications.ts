import type { ChannelTestResult } from '../../../contract/alarms/notificationRoutes.ts';
import type { AggregatorConfigInput } from '../../../contract/config/aggregatorConfig.ts';
import type { NewChannel } from '../../../contract/config/channelSetup.ts';
import type { ChannelType } from '../../../contract/config/notificationConfig.ts';
import type { Host } from '../../host/host.ts';
import { channelMessages as messages } from './channelMessages.ts';
import { exportServerConfig, showChannelConfig } from './exportServerConfig.ts';
import { type ChannelAnswers, promptForChannel } from './promptForChannel.ts';

/** The connection whose notifications are being set up. */
export interface ChannelTarget {
  readonly name: string;
  /** An ntfy topic that cannot be guessed. */
  readonly suggestedTopic: string;
  /** Sends a test message through the channels that are in use. */
  testChannels(): Promise<readonly ChannelTestResult[]>;
  /** Sends a test message from this machine through a channel that is not saved yet. */
  testDraft(channel: NewChannel): Promise<readonly ChannelTestResult[]>;
  /** Present for a direct connection. A shared aggregator has its channels in its configuration file. */
  readonly direct?: DirectChannels;
}

export interface DirectChannels {
  readonly channels: readonly NewChannel[];
  save(channels: readonly NewChannel[]): Promise<void>;
  /** Whether the channels get a message when a cluster cannot be reached from this machine. */
  readonly notifyWhenUnreachable: boolean;
  setNotifyWhenUnreachable(isOn: boolean): Promise<void>;
  /** Returns the connection's clusters and thresholds, with their tokens. */
  readConfig(): Promise<AggregatorConfigInput>;
}

const services: Readonly<Record<ChannelType, string>> = {
  ntfy: 'ntfy',
  telegram: 'Telegram',
  discord: 'Discord',
  email: messages.email(),
  pushover: 'Pushover',
  gotify: 'Gotify',
  webhook: messages.webhook(),
  teams: 'Microsoft Teams',
  googlechat: 'Google Chat',
  pagerduty: 'PagerDuty',
  alertmanager: 'Alertmanager',
};

/** Adds, tests, removes or exports the notification channels of a connection. */
export async function setUpNotifications(host: Host, target: ChannelTarget): Promise<void> {
  const { direct } = target;
  const additions = (Object.keys(services) as ChannelType[]).map((type) => ({
    label: services[type],
    ...(type === 'ntfy' && { description: messages.phoneApp() }),
    ...(direct?.channels.some(({ config }) => config.type === type) && { description: messages.replaces() }),
    run: () => addChannel(host, target, type),
  }));
  const test = { label: messages.sendTest(), run: () => testChannels(host, target) };
  const item = await host.pick(
    [
      ...(direct?.channels.length === 0 ? [] : [test]),
      ...additions,
      ...(direct ? directActions(host, direct) : []),
    ],
    {
      title: messages.title(),
      placeHolder:
        direct === undefined ? messages.selectRemote({ name: target.name }) : messages.selectLocal(),
    },
  );
  await item?.run();
}

function directActions(host: Host, direct: DirectChannels) {
  const { channels, save, readConfig } = direct;
  const removals = channels.map(({ config: { name } }) => ({
    label: messages.remove({ name }),
    async run() {
      await save(channels.filter(({ config }) => config.name !== name));
      void host.notify('info', messages.removed({ name }));
    },
  }));
  return [
    ...(channels.length === 0 ? [] : [unreachableAction(host, direct)]),
    ...removals,
    { label: messages.export(), run: async () => exportServerConfig(host, await readConfig(), channels) },
  ];
}

function unreachableAction(
  host: Host,
  { notifyWhenUnreachable: isOn, setNotifyWhenUnreachable }: DirectChannels,
) {
  return {
    label: isOn ? messages.skipUnreachable() : messages.sendUnreachable(),
    ...(isOn && { description: messages.forLaptops() }),
    async run() {
      await setNotifyWhenUnreachable(!isOn);
      void host.notify('info', isOn ? messages.unreachableSkipped() : messages.unreachableSent());
    },
  };
}

async function addChannel(host: Host, target: ChannelTarget, type: ChannelType): Promise<void> {
  const channel = await promptUntilDelivered(host, target, type);
  if (channel === undefined) return;
  const { direct } = target;
  if (direct === undefined) return showChannelConfig(host, channel);
  const channels = [...direct.channels.filter(({ config }) => config.type !== type), channel];
  await direct.save(channels);
  void host
    .notify('info', messages.saved(), { export: messages.export() })
    .then(async (button) => button && exportServerConfig(host, await direct.readConfig(), channels))
    .catch((error: unknown) => host.notify('error', error instanceof Error ? error.message : String(error)));
}

async function promptUntilDelivered(
  host: Host,
  target: ChannelTarget,
  type: ChannelType,
): Promise<NewChannel | undefined> {
  const answers: ChannelAnswers = type === 'ntfy' ? { url: `https://ntfy.sh/${target.suggestedTopic}` } : {};
  for (;;) {
    const channel = await promptForChannel(host, type, answers);
    if (channel === undefined) return undefined;
    const [result] = await host.progress(messages.sending(), () => target.testDraft(channel));
    if (result?.error === null) return channel;
    const button = await host.ask(
      messages.testFailed({ name: type }),
      result?.error ?? messages.noChannels(),
      { retry: messages.changeSettings() },
    );
    if (button === undefined) return undefined;
  }
}

async function testChannels(host: Host, target: ChannelTarget): Promise<void> {
  const results = await host.progress(messages.sending(), () => target.testChannels());
  const sent = results.filter(({ error }) => error === null).map(({ name }) => name);
  if (results.length === 0) void host.notify('warning', messages.noChannels());
  if (sent.length > 0) void host.notify('info', messages.sent({ names: sent.join(', ') }));
  for (const { name, error } of results)
    if (error !== null) void host.notify('error', `${messages.testFailed({ name })} ${error}`);
}
