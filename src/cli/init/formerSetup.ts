import * as z from 'zod';
import { savedAccessSchema } from '../../aggregator/collect/access/accessSubject.ts';
import { BackupInventory } from '../../aggregator/collect/backups/backupInventory.ts';
import type { StorageConfig } from '../../aggregator/collect/storage/storageSites.ts';
import type { ResolvedEndpoint } from '../../aggregator/config/config.ts';
import { ConfigError, parseConfig } from '../../aggregator/config/parseConfig.ts';
import { StoreError } from '../../aggregator/store/storeError.ts';
import { systemClock } from '../../base/clock.ts';
import { joinSentences } from '../../base/text.ts';
import { type AccessChoice, toAccessChoice } from '../../contract/config/accessLevels.ts';
import { reconnectMessages as messages } from '../../contract/config/reconnectMessages.ts';
import { warn } from '../commandLine.ts';
import { loadConfig, loadStoreConfig, readConfigFile } from '../configFile.ts';
import { withStore } from '../withStore.ts';

/** Reads what a cluster had before `reconnect`. Nothing that is missing here may prevent the connection. */

export interface FormerSetup {
  readonly storages: readonly StorageConfig[];
  /** `null` if the token's privileges were never saved, or fit no level. */
  readonly access: AccessChoice | null;
}

const ruleStateSchema = z.object({ guests: savedAccessSchema });

/** Reads what the store has saved about a cluster. */
export async function readFormerSetup(file: string, cluster: string): Promise<FormerSetup> {
  const config = loadStoreConfig(file);
  const unknown = { storages: [], access: null };
  if (config.store === null) return unknown;
  try {
    return await withStore(config, async ({ backupInventories, alarms }) => {
      const saved = ruleStateSchema.safeParse((await alarms.ruleStates()).get(cluster)).data;
      return {
        storages: await new BackupInventory(backupInventories, systemClock).loadStorages(cluster),
        access: toAccessChoice(saved?.guests.tokenPrivileges ?? []),
      };
    });
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(joinSentences(error.message, messages.storagesUnreadable()));
    return unknown;
  }
}

/** Returns the credential of a configured endpoint, or `undefined` if this process cannot read its secret. */
export function readFormerCredential(
  file: string,
  cluster: string,
  index: number,
): ResolvedEndpoint['credential'] | undefined {
  const { clusters, secretsFile } = readConfigFile(file);
  const endpoints = [clusters.find(({ name }) => name === cluster)?.endpoints[index]];
  try {
    const config = loadConfig(file, parseConfig({ clusters: [{ name: cluster, endpoints }], secretsFile }));
    return config.clusters[0]?.endpoints[0]?.credential;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return undefined;
  }
}
