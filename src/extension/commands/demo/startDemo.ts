import * as vscode from 'vscode';
import type { Services } from '../../services.ts';
import { unusedConnectionId } from '../../settings/connectionSettings.ts';

/** Adds or enables the demo connection, and opens the Clusters view and the Overview. */
export async function startDemo(services: Services): Promise<void> {
  const { settings } = services.registry;
  const existing = settings.find((setting) => setting.kind === 'demo');
  if (existing === undefined) {
    const id = unusedConnectionId('demo', new Set(settings.map((setting) => setting.id)));
    await services.registry.save({ id, name: 'Demo', kind: 'demo', enabled: true });
  } else if (!existing.enabled) await services.registry.save({ ...existing, enabled: true });
  await vscode.commands.executeCommand('proxbox.clusters.focus');
  await vscode.commands.executeCommand('proxbox.showOverview');
}
