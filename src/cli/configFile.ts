import { readFileSync } from 'node:fs';
import path from 'node:path';
import { type ResolvedConfig, resolveConfig } from '../aggregator/config/config.ts';
import { ConfigError, parseConfig, parseConfigText } from '../aggregator/config/parseConfig.ts';
import type { ResolvedStore, Store } from '../aggregator/store/store.ts';
import { decodeConfig } from '../base/decodeConfig.ts';
import { plainText } from '../base/text.ts';
import type { AggregatorConfig } from '../contract/config/aggregatorConfig.ts';
import { configFileMessages } from '../contract/config/configFileMessages.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError, codeOf, warn } from './commandLine.ts';
import { parseSecrets } from './secretsFile.ts';

/** Reads the configuration file and its secrets. All functions throw a CommandError or a ConfigError. */

/** Reads and validates a configuration file, without resolving its secrets. */
export function readConfigFile(file: string): AggregatorConfig {
  let text: string;
  try {
    text = decodeConfig(readFileSync(file));
  } catch (error) {
    throw new CommandError(cliMessages.configUnreadable({ file, code: codeOf(error) }));
  }
  return parseConfigText(text);
}

/** Returns a configuration with its secrets resolved from its `secretsFile` and the environment. */
export function loadConfig(file: string, config: AggregatorConfig = readConfigFile(file)): ResolvedConfig {
  const resolved = resolveConfig(config, { ...process.env, ...parseSecrets(readSecretsText(file, config)) });
  const { store } = resolved;
  return { ...resolved, store: store && { ...store, markerFiles: markerFilesOf(file, store) } };
}

/** The marker beside the configuration outlasts the store's volume. The other is for a configuration that is read-only. */
function markerFilesOf(configFile: string, store: ResolvedStore): string[] {
  const stateFolder = process.env.STATE_DIRECTORY?.split(':')[0];
  const other = store.kind === 'sqlite' ? store.file : stateFolder && path.join(stateFolder, 'postgres');
  return [configFile, ...(other ? [other] : [])].map((file) => path.resolve(`${file}.store-created`));
}

/** Returns a configuration that has only the store, so that the other secrets need not be available. */
export function loadStoreConfig(file: string): ResolvedConfig {
  const { store, secretsFile, approvals } = readConfigFile(file);
  const secrets = store?.postgresEnv === undefined ? {} : { secretsFile };
  return loadConfig(file, parseConfig({ clusters: [], store, approvals, ...secrets }));
}

/** Rejects the names of unknown clusters, unless the NetBox plugin can register clusters. */
export function requireClusters(file: string, config: AggregatorConfig, names: readonly string[]): void {
  const [name] = config.netboxPlugin === undefined ? unconfigured(config, names) : [];
  if (name !== undefined)
    throw new CommandError(cliMessages.unknownCluster({ file, cluster: plainText(name, 80) }));
}

/** Warns about the clusters that are neither configured nor registered by the NetBox plugin. */
export async function warnAboutUnknownClusters(
  config: AggregatorConfig,
  names: readonly string[],
  store: Store,
): Promise<void> {
  const registered = (await store.plugin.list('proxmox')).map(({ cluster }) => cluster);
  for (const name of unconfigured(config, names))
    if (!registered.includes(name)) warn(cliMessages.clusterNotRegistered({ cluster: plainText(name, 80) }));
}

function unconfigured({ clusters }: AggregatorConfig, names: readonly string[]): string[] {
  return names.filter((name) => !clusters.some((cluster) => cluster.name === name));
}

/** Returns the content of a configuration's secrets file, which is empty if it has none. */
export function readSecretsText(configFile: string, { secretsFile }: AggregatorConfig): string {
  if (secretsFile === undefined) return '';
  const file = path.resolve(path.dirname(configFile), secretsFile);
  try {
    return decodeConfig(readFileSync(file));
  } catch (error) {
    throw new ConfigError([configFileMessages.secretsUnreadable({ file, code: codeOf(error) })]);
  }
}
