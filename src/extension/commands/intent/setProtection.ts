import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { type ProtectionLevel, protectionLevels } from '../../../ui/changes/applyConfirmation.ts';
import { extensionMessages } from '../../extensionMessages.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { getProtection, setProtection } from '../../settings/protectionSetting.ts';
import { pickClusterId } from '../pickCluster.ts';
import { intentCommandMessages } from './intentCommandMessages.ts';

/** The command that sets how much confirmation a cluster requires before a plan is applied. */

const levelDescriptions: Readonly<Record<ProtectionLevel, string>> = {
  open: intentCommandMessages.protectionOpen(),
  guarded: intentCommandMessages.protectionGuarded(),
  protected: intentCommandMessages.protectionProtected(),
};

/** Prompts for the confirmation that a cluster requires before a plan is applied, and saves it in the user settings. */
export async function chooseProtection({ model }: Services, argument: unknown): Promise<void> {
  const clusterId = await pickClusterId(model, argument, intentCommandMessages.selectClusterToProtect());
  const entry = clusterId === undefined ? undefined : model.clusterEntry(clusterId);
  if (entry === undefined) return;
  const current = getProtection(entry.id);
  const chosen = await showQuickPick(
    protectionLevels.map((level) => ({
      label: level,
      description: level === current ? extensionMessages.current() : '',
      detail: levelDescriptions[level],
    })),
    {
      title: intentCommandMessages.protectionTitle({ cluster: clusterDisplayName(model, entry) }),
      placeHolder: intentCommandMessages.selectProtection(),
    },
  );
  if (chosen !== undefined) await setProtection(entry.id, chosen.label);
}
