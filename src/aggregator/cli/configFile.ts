import { readFileSync } from 'node:fs';
import path from 'node:path';
import { plainText } from '../../base/text.ts';
import type { AggregatorConfig } from '../../contract/aggregatorConfig.ts';
import {
  ConfigError,
  decodeConfig,
  parseConfig,
  parseConfigText,
  type ResolvedConfig,
  resolveConfig,
} from '../config.ts';
import { configFileMessages } from '../configFileMessages.ts';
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
  return resolveConfig(config, { ...process.env, ...readSecrets(file, config) });
}

/** Returns a configuration that has only the store, so that the other secrets need not be available. */
export function loadStoreConfig(file: string): ResolvedConfig {
  const { store, secretsFile, approvals } = readConfigFile(file);
  const secrets = store?.postgresEnv === undefined ? {} : { secretsFile };
  return loadConfig(file, parseConfig({ clusters: [], store, approvals, ...secrets }));
}

/** Rejects the names of unknown clusters. It only warns if the NetBox plugin may have registered them. */
export function requireClusters(file: string, config: AggregatorConfig, names: readonly string[]): void {
  for (const name of names) {
    if (config.clusters.some((cluster) => cluster.name === name)) continue;
    const problem = cliMessages.unknownCluster({ file, cluster: plainText(name, 80) });
    if (config.netboxPlugin === undefined) throw new CommandError(problem);
    warn(problem);
  }
}

function readSecrets(configFile: string, { secretsFile }: AggregatorConfig): Record<string, string> {
  if (secretsFile === undefined) return {};
  const file = path.resolve(path.dirname(configFile), secretsFile);
  let text: string;
  try {
    text = decodeConfig(readFileSync(file));
  } catch (error) {
    throw new ConfigError([configFileMessages.secretsUnreadable({ file, code: codeOf(error) })]);
  }
  return parseSecrets(text);
}
