import { stringify } from 'yaml';
import type { AggregatorConfigInput } from '../../../contract/config/aggregatorConfig.ts';
import type { NewChannel } from '../../../contract/config/channelSetup.ts';
import type { Host } from '../../host/host.ts';
import { channelMessages as messages } from './channelMessages.ts';

/** Hands settings over to an aggregator on a server. Secrets go only to the clipboard, and only on request. */

const secretsFile = 'aggregator.secrets.env';

/** Saves the configuration of a direct connection as that of a server. */
export async function exportServerConfig(
  host: Host,
  config: AggregatorConfigInput,
  channels: readonly NewChannel[],
): Promise<void> {
  const secrets = Object.fromEntries(channels.flatMap((channel) => Object.entries(channel.secrets)));
  const clusters = config.clusters.map((cluster, index) => ({
    ...cluster,
    endpoints: cluster.endpoints.map(({ token, noCredential: _noCredential, ...endpoint }) => {
      const tokenEnv = `PVE_TOKEN_${index + 1}`;
      secrets[tokenEnv] = token ?? '';
      return { ...endpoint, tokenEnv };
    }),
  }));
  const backupServers = config.backupServers?.map(({ token, ...server }, index) => {
    const tokenEnv = `PBS_TOKEN_${index + 1}`;
    secrets[tokenEnv] = token ?? '';
    return { ...server, tokenEnv };
  });
  const exported: AggregatorConfigInput = {
    ...config,
    clusters,
    backupServers: backupServers?.length ? backupServers : undefined,
    secretsFile,
    store: { sqlite: 'aggregator.db' },
    notifications: { channels: channels.map((channel) => channel.config) },
  };
  const file = await host.saveFile({
    title: messages.export(),
    fileName: 'aggregator.yaml',
    formats: ['yaml'],
    read: async () => `${messages.exportHeader()}\n${stringify(exported)}`,
  });
  if (file !== undefined) offerSecrets(host, messages.exported({ file: file.name, secretsFile }), secrets);
}

/** Shows the lines that add a channel to a server's configuration. */
export async function showChannelConfig(host: Host, { config, secrets }: NewChannel): Promise<void> {
  await host.showText({
    kind: 'text',
    name: 'channel.yaml',
    content: stringify({ notifications: { channels: [config] } }),
  });
  offerSecrets(host, messages.addOnServer(), secrets);
}

function offerSecrets(host: Host, text: string, secrets: NewChannel['secrets']): void {
  const lines = Object.entries(secrets).map(([name, value]) => `${name}=${value}\n`);
  void host
    .notify('info', text, { copy: messages.copySecrets() })
    .then((button) => button && host.copy(lines.join('')));
}
