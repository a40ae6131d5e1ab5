import { existsSync, lstatSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stringify } from 'yaml';
import { ensureDirectory } from '../../aggregator/store/ensureDirectory.ts';
import { ownerPermissions } from '../../contract/access/rolePermissions.ts';
import type { AggregatorConfigInput } from '../../contract/config/aggregatorConfig.ts';
import type { NewChannel } from '../../contract/config/channelSetup.ts';
import { actorSchema } from '../../contract/intent/permissions.ts';
import { canCreate, checkStore } from '../check/checkStore.ts';
import { cliMessages } from '../cliMessages.ts';
import { CommandError, codeOf, print } from '../commandLine.ts';
import { loadConfig } from '../configFile.ts';
import { defaultHost, defaultPort } from '../defaultListener.ts';
import { formatSecrets } from '../secretsFile.ts';
import { signInInstructions, toServiceAddress } from '../service/serviceAddress.ts';
import { commandLineActor, systemUserName, withStore } from '../withStore.ts';
import { chooseAccess, chooseWrites, reportWrites, saveWrites } from './chooseAccess.ts';
import { defaultConfigFile, type InitOptions, initVariables, serviceDirectory } from './initArguments.ts';
import { initialPermissions, initialSettings } from './initialSettings.ts';
import { initMessages } from './initMessages.ts';
import { type Prompter, printInfo } from './prompter.ts';
import { printBackupServerHints } from './setUpBackupServer.ts';
import { chooseChannelType, setUpChannel } from './setUpChannel.ts';
import { type NewCluster, setUpCluster, toClusterEntry } from './setUpCluster.ts';
import { type HttpsAccess, offerHttps, setUpHttps } from './setUpHttps.ts';
import { nextCommand } from './setupCommand.ts';

/** The `init` command, which creates a configuration, its secrets file, the store and the first key. */

/** The absolute paths of the files to create. */
interface NewFiles {
  readonly config: string;
  readonly secrets: string;
  /** Created only for HTTPS. */
  readonly tls: { readonly certFile: string; readonly keyFile: string };
  /** `null` with PostgreSQL. */
  readonly sqlite: string | null;
}

interface Answers {
  readonly cluster: NewCluster;
  readonly channel: NewChannel | null;
  readonly https: HttpsAccess | null;
  readonly storeUrl: string | null;
}

/**
 * Creates all files and prints the first key, or fails and leaves no file behind. It never replaces a file.
 *
 * @param prompter `null` makes missing values an error.
 */
export async function initialize(options: InitOptions, prompter: Prompter | null): Promise<void> {
  const storeUrl = process.env[initVariables.storeUrl]?.trim() || null;
  const files = resolveFilePaths(options, storeUrl !== null);
  await checkPrerequisites(files, storeUrl);
  const address = options.https?.trim();
  let https = address === undefined || address === 'none' ? null : await setUpHttps(address);
  // A script that names the cluster and the channel expects no question, even if it runs in a terminal.
  const isScripted = prompter === null || (options.url !== undefined && options.channel !== undefined);
  const accessPrompter = isScripted ? null : prompter;
  const access = await chooseAccess(options, accessPrompter);
  const cluster = await setUpCluster(options, prompter, access);
  const writes = await chooseWrites(options, access, accessPrompter, true);
  const type = await chooseChannelType(options, prompter);
  const channel = type === null ? null : await setUpChannel(type, options, prompter);
  if (address === undefined && !isScripted) https = await offerHttps(prompter);
  prompter?.signal?.throwIfAborted();
  const { config, secrets } = buildFileContents(files, { cluster, channel, https, storeUrl });
  const userName = serviceDirectory() === null ? systemUserName() : process.env.SUDO_USER;
  const actor = options.actor?.trim() ?? actorSchema.safeParse(userName).data ?? 'admin';

  const created: string[] = [];
  const create = (file: string, text: string): void => {
    createPrivateFile(file, text);
    created.push(file);
  };
  let key: string;
  let markers: string[] = [];
  try {
    create(files.secrets, formatSecrets(secrets));
    create(
      files.config,
      /\.json$/i.test(files.config)
        ? `${JSON.stringify(config, null, 2)}\n`
        : stringify(config, { aliasDuplicateObjects: false, lineWidth: 0 }),
    );
    if (https !== null) {
      create(files.tls.certFile, https.certificate.cert);
      create(files.tls.keyFile, https.certificate.key);
    }
    if (files.sqlite !== null) create(files.sqlite, '');
    const permissions = access === null ? initialPermissions : ownerPermissions;
    const firstKey = { actor, label: null, permissions, expiresAtMs: null };
    const loaded = loadConfig(files.config);
    markers = loaded.store?.markerFiles?.filter((file) => !existsSync(file)) ?? [];
    ({ key } = await withStore(
      loaded,
      async (store) => {
        await saveWrites(store, cluster.name, writes);
        return store.keys.bootstrap(null, firstKey, commandLineActor());
      },
      { logLevel: 'error', startsAnew: true },
    ));
  } catch (error) {
    for (const file of [...created, ...markers]) rmSync(file, { force: true });
    throw error;
  }
  printInfo(initMessages.created({ files: created.join(', ') }));
  printInfo(initMessages.newKeyIntro({ actor }));
  print(key);
  reportWrites(options, access, cluster.name, writes);
  printHowToStart(options, files.config);
  printInfo(
    channel === null
      ? initMessages.nextChannel({ command: nextCommand(options, 'add-channel') })
      : initMessages.nextTest({ command: nextCommand(options, 'test-notification') }),
  );
  printBackupServerHints(options, cluster, []);
}

/** Prints nothing if the Debian package's launcher will start the service, because `wait` then reports on it. */
function printHowToStart(options: InitOptions, file: string): void {
  if (serviceDirectory() === null) printInfo(initMessages.nextStart({ command: nextCommand(options) }));
  else if (existsSync('/run/systemd/system')) return;
  else printInfo(initMessages.noServiceManager({ file }));
  const address = toServiceAddress(`http://${defaultHost}:${defaultPort}`, loadConfig(file));
  for (const line of signInInstructions(address)) printInfo(line);
}

/** Fails before the first question if the files or the store cannot be created. */
async function checkPrerequisites(
  { config, secrets, sqlite }: NewFiles,
  storeUrl: string | null,
): Promise<void> {
  // SQLite would apply a leftover write-ahead log to the new store.
  for (const file of [config, secrets, ...(sqlite === null ? [] : [sqlite, `${sqlite}-wal`])]) {
    if (pathExists(file)) throw new CommandError(initMessages.exists({ file }));
    if (!canCreate(file)) throw new CommandError(initMessages.notWritable({ file }));
  }
  const { result, hasKey } = await checkStore({
    store: sqlite === null ? { kind: 'postgres', url: storeUrl ?? '' } : { kind: 'sqlite', file: sqlite },
  });
  if (result.state === 'failed')
    throw new CommandError(
      initMessages.storeUnusable({ reason: result.message, variable: initVariables.storeUrl }),
    );
  if (hasKey === true) throw new CommandError(initMessages.storeInUse());
}

function resolveFilePaths(
  { config = defaultConfigFile, store }: InitOptions,
  usesPostgres: boolean,
): NewFiles {
  const { dir, name } = path.parse(path.resolve(config));
  const stateDir = serviceDirectory();
  const defaultStore = stateDir === null ? path.join(dir, `${name}.db`) : path.join(stateDir, 'store.db');
  return {
    config: path.resolve(config),
    secrets: path.join(dir, `${name}.secrets.env`),
    tls: { certFile: path.join(dir, `${name}.cert.pem`), keyFile: path.join(dir, `${name}.key.pem`) },
    // The path is absolute, because a relative one would depend on the directory in which the aggregator starts.
    sqlite: usesPostgres ? null : path.resolve(store ?? defaultStore),
  };
}

/** Whether a path names anything, even a dangling symbolic link. */
function pathExists(file: string): boolean {
  try {
    return lstatSync(file, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    throw new CommandError(cliMessages.cannotCreate({ file, code: codeOf(error) }));
  }
}

function buildFileContents(
  files: NewFiles,
  { cluster, channel, https, storeUrl }: Answers,
): { readonly config: AggregatorConfigInput; readonly secrets: Readonly<Record<string, string>> } {
  const entry = toClusterEntry(cluster);
  return {
    config: {
      secretsFile: path.basename(files.secrets),
      store: files.sqlite === null ? { postgresEnv: 'POSTGRES_URL' } : { sqlite: files.sqlite },
      ...(https === null ? {} : { ...https.config, tls: files.tls }),
      ...initialSettings,
      ...(channel === null ? {} : { notifications: { channels: [channel.config] } }),
      clusters: [entry.config],
    },
    secrets: {
      ...entry.secrets,
      ...channel?.secrets,
      ...(storeUrl === null ? {} : { POSTGRES_URL: storeUrl }),
    },
  };
}

function createPrivateFile(file: string, text: string): void {
  try {
    ensureDirectory(path.dirname(file));
    writeFileSync(file, text, { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw new CommandError(cliMessages.cannotCreate({ file, code: codeOf(error) }));
  }
}
