import { draftToSetting, settingToDraft } from '../../connections/connectionDraft.ts';
import { connectionSetupMessages } from '../../connections/connectionSetupMessages.ts';
import { runConnectionWizard } from '../../connections/connectionWizard.ts';
import type { Services } from '../../services.ts';
import type { ConnectionSetting } from '../../settings/connectionSettings.ts';
import { pickConnection } from './pickConnection.ts';

/** Edits the address, TLS settings and name of a connection. The stored key is unchanged. */
export async function editConnection(services: Services, argument: unknown): Promise<void> {
  const setting = await pickConnection(services.registry, argument, connectionSetupMessages.selectToEdit());
  if (setting === undefined) return;
  const draft = settingToDraft(setting);
  const finished = await runConnectionWizard(
    draft,
    {
      title: connectionSetupMessages.editTitle({ name: setting.name }),
      includeKindStep: false,
      includeSecretSteps: false,
    },
    {
      open: services.openOptions,
      storedSecret: () => services.secrets.read(setting.id),
      registerSecret: (secret) => services.secrets.registerForRedaction(secret),
    },
  );
  if (finished) await services.registry.save(mergeEditedSetting(setting, draftToSetting(draft, setting.id)));
}

/** The wizard edits only the first cluster of a connection. Preserves any others that were added in the settings. */
function mergeEditedSetting(before: ConnectionSetting, after: ConnectionSetting): ConnectionSetting {
  const enabled = before.enabled;
  if (before.kind !== 'proxmox' || after.kind !== 'proxmox') return { ...after, enabled };
  const [first] = after.clusters;
  const [original, ...rest] = before.clusters;
  if (first === undefined || original === undefined) return { ...after, enabled };
  // Keep the cluster key, because IDs and the stored token depend on it.
  return { ...after, enabled, clusters: [{ ...first, name: original.name }, ...rest] };
}
