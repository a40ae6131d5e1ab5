import { connectionSetupMessages } from '../../connections/connectionSetupMessages.ts';
import { showMultiQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';

/** Lets the user enable and disable connections. A disabled connection is hidden and not polled, but keeps its key. */
export async function selectConnections(services: Services): Promise<void> {
  const settings = services.registry.settings;
  const chosen = await showMultiQuickPick(
    settings.map((setting) => ({ label: setting.name, picked: setting.enabled, setting })),
    { placeHolder: connectionSetupMessages.selectEnabled() },
  );
  if (chosen === undefined) return;
  const enabledIds = new Set(chosen.map((item) => item.setting.id));
  for (const setting of settings) {
    const enabled = enabledIds.has(setting.id);
    if (enabled !== setting.enabled) await services.registry.save({ ...setting, enabled });
  }
}
