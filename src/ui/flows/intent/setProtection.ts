import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { type ProtectionLevel, protectionLevels } from '../../changes/applyConfirmation.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { pickClusterId } from '../pickCluster.ts';
import { getProtection } from '../protection.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that sets how much confirmation a cluster requires before a plan is applied. */

const levelDescriptions: Readonly<Record<ProtectionLevel, string>> = {
  open: intentCommandMessages.protectionOpen(),
  guarded: intentCommandMessages.protectionGuarded(),
  protected: intentCommandMessages.protectionProtected(),
};

/** Prompts for the confirmation that a cluster requires before a plan is applied, and saves it in the user settings. */
export async function chooseProtection(context: FlowContext, argument: unknown): Promise<void> {
  const { model } = context;
  const clusterId = await pickClusterId(context, argument, intentCommandMessages.selectClusterToProtect());
  const entry = clusterId === undefined ? undefined : model.clusterEntry(clusterId);
  if (entry === undefined) return;
  const current = getProtection(context, entry.id);
  const chosen = await context.host.pick(
    protectionLevels.map((level) => ({
      label: level,
      description: level === current ? hostMessages.current() : '',
      detail: levelDescriptions[level],
    })),
    {
      title: intentCommandMessages.protectionTitle({ cluster: clusterDisplayName(model, entry) }),
      placeHolder: intentCommandMessages.selectProtection(),
    },
  );
  if (chosen !== undefined) await context.host.settings.setProtection(entry.id, chosen.label);
}
