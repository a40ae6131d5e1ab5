import type { Settings } from '../aggregator/store/repositories/settingsRepository.ts';
import { enableWritesPhrase, type IntentSettingsPatch } from '../contract/intent/settings.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages, writesMessages } from './cliMessages.ts';
import { collect, createCommand, helpSection, parseOptions, print, UsageError } from './commandLine.ts';
import { loadStoreConfig, readConfigFile, requireClusters, warnAboutUnknownClusters } from './configFile.ts';
import { commandLineActor, withStore } from './withStore.ts';

/** The `writes` command, which shows and changes whether the aggregator may change Proxmox. */

const actions = ['show', 'enable', 'disable'] as const;

interface WritesOptions {
  readonly config?: string;
  readonly cluster?: readonly string[];
  readonly all?: true;
}

/** Runs `aggregator writes …` directly on the store. Running aggregators apply the change to their next write. */
export async function runWritesCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator writes', writesMessages.description())
    .usage('ACTION --config FILE [options]')
    .argument('[ACTION]', cliHelpMessages.action())
    .option('--config <FILE>', cliHelpMessages.config())
    .option('--cluster <NAME>', writesMessages.clusterOption(), collect)
    .option('--all', writesMessages.allOption())
    .addHelpText(
      'after',
      helpSection(
        cliHelpMessages.actionsHeading(),
        Object.fromEntries(actions.map((action) => [action, writesMessages[action]()])),
      ),
    );
  const options = parseOptions<WritesOptions>(command, args);
  if (options === null) return 0;
  const action = actions.find((name) => name === command.args[0]);
  if (action === undefined) throw new UsageError(cliMessages.actionRequired({ actions: actions.join(', ') }));
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  if (options.all && options.cluster !== undefined) throw new UsageError(writesMessages.allWithCluster());

  const file = readConfigFile(options.config);
  const configured = file.clusters.map(({ name }) => name);
  const clusterNames = [...new Set(options.cluster)];
  requireClusters(options.config, file, clusterNames);
  const selected =
    action === 'enable' && (options.all || configured.length === 1) && clusterNames.length === 0
      ? configured
      : clusterNames;
  if (action === 'enable' && selected.length === 0) throw new UsageError(writesMessages.clusterRequired());

  const config = loadStoreConfig(options.config);
  // With a mistyped path, a new store would report that writes are off while the real one still allows them.
  const store =
    config.store !== null && action !== 'enable' ? { ...config.store, mustExist: true } : config.store;
  const result = await withStore({ ...config, store }, async (opened) => {
    await warnAboutUnknownClusters(file, clusterNames, opened);
    const { settings } = opened;
    const current = await settings.read();
    if (action === 'show') return current;
    const patch = action === 'enable' ? enablingPatch(selected, current) : disablingPatch(selected);
    return settings.change(patch, commandLineActor());
  });
  for (const line of describeWrites(result, configured)) print(line);
  return 0;
}

/**
 * Enables writes to these clusters. If writes were globally off, it disables all other clusters, so that an old
 * per-cluster setting does not take effect again.
 */
export function enablingPatch(clusters: readonly string[], current: Settings): IntentSettingsPatch {
  const endpoints = clusters.map((cluster) => ({ cluster, allow_writes: true }));
  if (current.netbox_to_proxmox_enabled) return { endpoints };
  const endpointsToDisable = current.endpoints
    .filter(({ cluster, allow_writes }) => allow_writes === 1 && !clusters.includes(cluster))
    .map(({ cluster }) => ({ cluster, allow_writes: false }));
  return {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [...endpoints, ...endpointsToDisable],
  };
}

function disablingPatch(clusters: readonly string[]): IntentSettingsPatch {
  return clusters.length === 0
    ? { netbox_to_proxmox_enabled: false }
    : { endpoints: clusters.map((cluster) => ({ cluster, allow_writes: false })) };
}

function describeWrites(settings: Settings, configured: readonly string[]): string[] {
  if (!settings.netbox_to_proxmox_enabled) return [writesMessages.allDisabled()];
  const writable = settings.endpoints.filter((row) => row.allow_writes === 1).map(({ cluster }) => cluster);
  return [...new Set([...configured, ...writable])].map((cluster) =>
    writable.includes(cluster) ? writesMessages.enabled({ cluster }) : writesMessages.disabled({ cluster }),
  );
}
