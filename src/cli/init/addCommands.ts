import path from 'node:path';
import { hasSingleUser } from '../../aggregator/identity/singleUser.ts';
import { canCreate } from '../check/checkStore.ts';
import { CommandError, UsageError } from '../commandLine.ts';
import { loadConfig, readConfigFile } from '../configFile.ts';
import { withStore } from '../withStore.ts';
import { chooseAccess, chooseWrites, reportWrites, saveWrites } from './chooseAccess.ts';
import { extendConfig } from './extendConfig.ts';
import { defaultConfigFile, type InitOptions, initVariables, serviceDirectory } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { type Prompter, printInfo } from './prompter.ts';
import { printBackupServerHints, setUpBackupServer } from './setUpBackupServer.ts';
import { chooseChannelType, setUpChannel } from './setUpChannel.ts';
import { setUpCluster, toClusterEntry } from './setUpCluster.ts';
import { nextCommand } from './setupCommand.ts';

/** Tests a cluster and adds it to an existing configuration. */
export async function addCluster(options: InitOptions, prompter: Prompter | null): Promise<void> {
  const { file, clusters, backupServers = [] } = openConfig(options);
  requireUnused(options.name, clusters);
  // A script that names the cluster and its token expects no question, even if it runs in a terminal.
  const isScripted =
    options.url !== undefined && Boolean(options.tokenFile ?? process.env[initVariables.token]);
  const accessPrompter = isScripted ? null : prompter;
  const access = await chooseAccess(options, accessPrompter);
  const cluster = await setUpCluster(options, prompter, access);
  const urls = cluster.endpoints.map(({ url }) => url);
  // Every cluster generates its own CA, which identifies it at any node's address.
  const same = clusters.find(
    ({ ca, endpoints }) =>
      (ca !== undefined && ca.trim() === cluster.ca?.trim()) ||
      endpoints.some(({ url }) => urls.includes(url)),
  );
  if (same !== undefined) throw new CommandError(initMessages.clusterConfigured({ name: same.name }));
  requireUnused(cluster.name, clusters);
  const add = (): void => {
    prompter?.signal?.throwIfAborted();
    extendConfig(file, ['clusters'], toClusterEntry(cluster));
    reportAdded(cluster.name, file);
  };
  if (access === null || access.level === 'watch') add();
  else {
    const config = loadConfig(file);
    await withStore(config, async (store) => {
      const offersSelfApproval =
        !(await store.settings.read()).intent_apply_authorization_self_approve_allowed &&
        hasSingleUser(config, await store.keys.list(), store.clock.now());
      const writes = await chooseWrites(options, access, accessPrompter, offersSelfApproval);
      add();
      await saveWrites(store, cluster.name, writes);
      reportWrites(options, access, cluster.name, writes);
    });
  }
  printBackupServerHints(options, cluster, backupServers);
  printInfo(initMessages.nextCheck({ command: nextCommand(options, 'check') }));
}

/** Tests a backup server and adds it to an existing configuration. */
export async function addBackupServer(options: InitOptions, prompter: Prompter | null): Promise<void> {
  const { file, backupServers = [] } = openConfig(options);
  requireUnused(options.name, backupServers);
  const entry = await setUpBackupServer(options, loadConfig(file), prompter);
  prompter?.signal?.throwIfAborted();
  extendConfig(file, ['backupServers'], entry);
  reportAdded(entry.config.name, file);
  printInfo(initMessages.nextCheck({ command: nextCommand(options, 'check') }));
}

/** Adds a notification channel to an existing configuration. */
export async function addChannel(options: InitOptions, prompter: Prompter | null): Promise<void> {
  const { file, notifications } = openConfig(options);
  requireUnused(options.name, notifications.channels);
  const type = await chooseChannelType(options, prompter);
  if (type === null) throw new UsageError(initMessages.channelTypeRequired());
  const { name = type } = options;
  requireUnused(name, notifications.channels);
  const channel = await setUpChannel(type, options, prompter);
  prompter?.signal?.throwIfAborted();
  extendConfig(file, ['notifications', 'channels'], { ...channel, config: { ...channel.config, name } });
  reportAdded(name, file);
  printInfo(initMessages.nextTest({ command: nextCommand(options, 'test-notification', '--channel', name) }));
}

/** Reads a configuration that this user can change. */
export function openConfig({ config: file = defaultConfigFile }: InitOptions) {
  const config = readConfigFile(file);
  if (!canCreate(path.resolve(file))) throw new CommandError(initMessages.notWritable({ file }));
  return { ...config, file };
}

function requireUnused(name: string | undefined, entries: readonly { readonly name: string }[]): void {
  if (name !== undefined && entries.some((entry) => entry.name.toLowerCase() === name.toLowerCase()))
    throw new CommandError(initMessages.nameTaken({ name }));
}

function reportAdded(name: string, file: string): void {
  printInfo(initMessages.added({ name, file }));
  if (serviceDirectory() === null) printInfo(initMessages.nextReload());
}
