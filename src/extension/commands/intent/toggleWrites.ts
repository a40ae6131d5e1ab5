import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import { enableWritesPhrase } from '../../../contract/intent/settings.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { enableWritesConfirmation } from '../../../ui/changes/applyConfirmation.ts';
import { formatIntentError } from '../../../ui/changes/intentErrors.ts';
import { showInfo, showModal } from '../../dialogs.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import type { IntentFeature } from '../../intent/intentFeature.ts';
import { requestConfirmation } from '../../intent/typedConfirmation.ts';
import type { Services } from '../../services.ts';
import { UserFacingError } from '../commandRegistry.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Commands that turn write access to Proxmox on and off. */

/** Turns on the server's master switch and the switch of one cluster, after the user has typed the cluster's name. */
export async function turnOnWrites(
  services: Services,
  intent: IntentFeature,
  argument: unknown,
): Promise<void> {
  const chosen = await chooseCluster(services, argument, intentCommandMessages.selectClusterToEnableWrites());
  if (chosen === undefined) return;
  if (
    !(await requestConfirmation(
      enableWritesConfirmation(chosen.setting.name, chosen.reportedName, chosen.name),
    ))
  )
    return;
  await patchSettings(chosen, {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster: chosen.key, allow_writes: true }],
  });
  void showInfo(
    intentCommandMessages.writesEnabled({ name: plainText(chosen.setting.name, 60), cluster: chosen.name }),
  );
  await (await intent.load()).replanVisible(chosen.setting.id);
}

/**
 * Turns off writes for one cluster or the whole server. This is the safe direction, so no typed confirmation is
 * required.
 */
export async function turnOffWrites(
  services: Services,
  intent: IntentFeature,
  argument: unknown,
): Promise<void> {
  const chosen = await chooseCluster(
    services,
    argument,
    intentCommandMessages.selectClusterToDisableWrites(),
  );
  if (chosen === undefined) return;
  const clusterButton = intentCommandMessages.onlyCluster({ cluster: chosen.name });
  const serverButton = intentCommandMessages.allClusters();
  const answer = await showModal(
    intentCommandMessages.disableWritesQuestion({ name: plainText(chosen.setting.name, 60) }),
    intentCommandMessages.disableWritesDetail(),
    clusterButton,
    serverButton,
  );
  if (answer === undefined) return;
  await patchSettings(
    chosen,
    answer === serverButton
      ? { netbox_to_proxmox_enabled: false }
      : { endpoints: [{ cluster: chosen.key, allow_writes: false }] },
  );
  await (await intent.load()).replanVisible(chosen.setting.id);
}

async function chooseCluster(services: Services, argument: unknown, placeholder: string) {
  const { model, registry } = services;
  const id = await pickClusterId(model, argument, placeholder);
  const entry = id === undefined ? undefined : model.clusterEntry(id);
  if (entry === undefined) return undefined;
  const active = registry.active.get(entry.connection.id);
  if (active === undefined)
    throw new UserFacingError(
      extensionMessages.connectionDisabled({ name: plainText(entry.connection.name, 60) }),
    );
  const { intent, setting } = active;
  return {
    intent,
    setting,
    key: entry.record.key,
    reportedName: entry.record.name,
    name: plainText(clusterDisplayName(model, entry), 60),
  };
}

type SelectedCluster = NonNullable<Awaited<ReturnType<typeof chooseCluster>>>;

async function patchSettings(
  { intent, setting }: SelectedCluster,
  patch: Parameters<SelectedCluster['intent']['changeSettings']>[0],
): Promise<void> {
  try {
    await intent.changeSettings(patch);
    // Refresh now, so that the next permission check does not use the old setting.
    await vscode.commands.executeCommand('proxbox.deletion.refresh');
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, setting.name));
  }
}
