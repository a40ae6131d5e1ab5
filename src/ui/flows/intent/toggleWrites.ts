import { plainText } from '../../../base/text.ts';
import type { IntentSettingsPatch } from '../../../contract/intent/settings.ts';
import { enableWritesPhrase } from '../../../contract/intent/settings.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { enableWritesConfirmation } from '../../changes/applyConfirmation.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** Commands that turn write access to Proxmox on and off. */

/** Turns on the server's master switch and the switch of one cluster, after the user has typed the cluster's name. */
export async function turnOnWrites(
  context: FlowContext,

  argument: unknown,
): Promise<void> {
  const chosen = await chooseCluster(context, argument, intentCommandMessages.selectClusterToEnableWrites());
  if (chosen === undefined) return;
  if (
    !(await context.host.confirm(
      enableWritesConfirmation(chosen.active.name, chosen.reportedName, chosen.name),
    ))
  )
    return;
  await patchSettings(context, chosen, {
    netbox_to_proxmox_enabled: true,
    netbox_to_proxmox_typed_confirmation: enableWritesPhrase,
    endpoints: [{ cluster: chosen.key, allow_writes: true }],
  });
  void context.host.notify(
    'info',
    intentCommandMessages.writesEnabled({ name: plainText(chosen.active.name, 60), cluster: chosen.name }),
  );
  await context.plans.replanOpen(chosen.active.id);
}

/**
 * Turns off writes for one cluster or the whole server. This is the safe direction, so no typed confirmation is
 * required.
 */
export async function turnOffWrites(
  context: FlowContext,

  argument: unknown,
): Promise<void> {
  const chosen = await chooseCluster(context, argument, intentCommandMessages.selectClusterToDisableWrites());
  if (chosen === undefined) return;

  const answer = await context.host.ask(
    intentCommandMessages.disableWritesQuestion({ name: plainText(chosen.active.name, 60) }),
    intentCommandMessages.disableWritesDetail(),
    {
      cluster: intentCommandMessages.onlyCluster({ cluster: chosen.name }),
      server: intentCommandMessages.allClusters(),
    },
  );
  if (answer === undefined) return;
  await patchSettings(
    context,
    chosen,
    answer === 'server'
      ? { netbox_to_proxmox_enabled: false }
      : { endpoints: [{ cluster: chosen.key, allow_writes: false }] },
  );
  await context.plans.replanOpen(chosen.active.id);
}

async function chooseCluster(context: FlowContext, argument: unknown, placeholder: string) {
  const { model } = context;
  const id = await pickClusterId(context, argument, placeholder);
  const entry = id === undefined ? undefined : model.clusterEntry(id);
  if (entry === undefined) return undefined;
  const active = context.server(entry.connection.id);
  if (active === undefined)
    throw new UserFacingError(
      hostMessages.connectionDisabled({ name: plainText(entry.connection.name, 60) }),
    );
  return {
    active,
    key: entry.record.key,
    reportedName: entry.record.name,
    name: plainText(clusterDisplayName(model, entry), 60),
  };
}

type SelectedCluster = NonNullable<Awaited<ReturnType<typeof chooseCluster>>>;

async function patchSettings(
  context: FlowContext,
  { active }: SelectedCluster,
  patch: IntentSettingsPatch,
): Promise<void> {
  try {
    await active.intent.changeSettings(patch);
    // Refresh now, so that the next permission check does not use the old setting.
    await context.poller.refresh();
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, active.name));
  }
}
