import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../base/lifecycle.ts';
import { allClusters } from '../domain/fleet/clusterNames.ts';
import { registerCommands } from './commands/registerCommands.ts';
import { restoreGuestGrouping } from './commands/view/groupGuests.ts';
import { modelConnections } from './connections/modelConnections.ts';
import { WriteFeature } from './deletion/writeFeature.ts';
import { FindingsFeature } from './findings/findingsFeature.ts';
import { FailureToleranceFeature } from './foresight/survivalFeature.ts';
import { IntentFeature } from './intent/intentFeature.ts';
import { NetBoxFeature } from './inventory/netboxFeature.ts';
import { NotificationFeature } from './notices/noticeFeature.ts';
import { createServices, type Services } from './services.ts';
import { SettingProblems } from './settings/settingProblems.ts';
import { keepAcknowledgements } from './status/keptAcknowledgements.ts';
import { QuorumItem } from './status/quorumItem.ts';
import { FleetTreeView } from './trees/fleetTreeView.ts';
import { registerRowDecorations } from './trees/rowDecorations.ts';
import { openWalkthroughOnce } from './walkthrough.ts';
import { ConsolePages } from './webviews/consolePages.ts';

/** Entry point of the VS Code extension. */

/** Internals for the host test suite. They are exposed only when VS Code runs the extension in test mode. */
export interface TestAccess {
  readonly services: Services;
  readonly treeView: FleetTreeView;
  readonly quorumItem: QuorumItem;
  readonly intent: IntentFeature;
  readonly write: WriteFeature;
  readonly netbox: NetBoxFeature;
  readonly secretStorage: vscode.SecretStorage;
  readonly logUri: vscode.Uri;
  readonly globalStorageUri: vscode.Uri;
}

/** Creates the services, views and commands and connects them. */
export function activate(context: vscode.ExtensionContext): TestAccess | undefined {
  const owned = new DisposableStore();
  context.subscriptions.push(owned);
  const services = owned.add(createServices(context));
  restoreGuestGrouping(services);
  owned.add(keepAcknowledgements(services));
  const need = (): Disposable => services.registry.need();
  owned.add(registerRowDecorations());
  const treeView = owned.add(new FleetTreeView(services.tree, services.onDidChangeFilter.event, need));
  const quorumItem = owned.add(new QuorumItem(services.model, need));
  const pages: ConsolePages = owned.add(
    new ConsolePages(services, {
      poller: async () => (await write.load()).poller,
      netbox: async () => (await netbox.load()).poller,
      plans: async (about) => (await intent.load()).documents.planSources(about),
    }),
  );
  const intent = owned.add(new IntentFeature(services, pages));
  const write = owned.add(new WriteFeature(services));
  const netbox = owned.add(new NetBoxFeature(services));
  owned.add(new FailureToleranceFeature(services));
  owned.add(new NotificationFeature(services, (clusterId) => isWatching(pages, clusterId)));
  owned.add(new FindingsFeature(services));
  owned.add(registerCommands(services, { pages, treeView, intent, write, netbox }));
  const problems = new SettingProblems(services.logger);
  const apply = (): void => {
    applyConnections(services);
    problems.report(services.registry.problems);
  };
  owned.add(services.registry.onDidChange(apply));
  services.registry.ready.catch((error: unknown) =>
    services.logger.error('Failed to load the connections', { error }),
  );
  openWalkthroughOnce(services).catch((error: unknown) =>
    services.logger.warn('Failed to open the walkthrough', { error }),
  );
  return context.extensionMode === vscode.ExtensionMode.Test
    ? {
        services,
        treeView,
        quorumItem,
        intent,
        write,
        netbox,
        secretStorage: context.secrets,
        logUri: context.logUri,
        globalStorageUri: context.globalStorageUri,
      }
    : undefined;
}

/** Returns whether the user is currently viewing the HA status page of this cluster. */
function isWatching(pages: ConsolePages, clusterId: string): boolean {
  const about = vscode.window.state.focused ? pages.activeAbout('proxbox.haStatus') : undefined;
  return about === clusterId || about === allClusters;
}

/** Passes the enabled connections to the model and updates the context keys. */
function applyConnections({ registry, model }: Services): void {
  model.setConnections(modelConnections(registry));
  const set = (key: string, value: boolean | readonly string[]): void =>
    void vscode.commands.executeCommand('setContext', key, value);
  set('proxbox.hasConnections', registry.settings.length > 0);
  const demos = [...registry.active.values()].filter(({ setting }) => setting.kind === 'demo');
  set('proxbox.demoRunning', demos.length > 0);
  set(
    'proxbox.demoConnections',
    demos.map(({ setting }) => setting.id),
  );
}
