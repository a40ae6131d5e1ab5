import * as vscode from 'vscode';
import { systemClock } from '../base/clock.ts';
import { Emitter } from '../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../base/lifecycle.ts';
import type { Logger } from '../base/logger.ts';
import { FleetModel } from '../domain/fleet/fleetModel.ts';
import type { NotificationQueue } from '../domain/notifications/notificationQueue.ts';
import { createFleetTree } from '../ui/tree/fleetTree.ts';
import type { FleetTree } from '../ui/tree/treeRow.ts';
import { ConnectionRegistry } from './connections/connectionRegistry.ts';
import type { OpenConnectionOptions } from './connections/openConnection.ts';
import { reportWithheldSecrets } from './connections/reportWithheldSecrets.ts';
import { findSecretOwner } from './connections/secretOwners.ts';
import { KnownSecrets } from './logging/knownSecrets.ts';
import { createOutputLogger } from './logging/outputLogger.ts';
import { buildNetBoxConfig, onDidChangeNetBox } from './netbox/netboxConnection.ts';
import { createNotificationQueue } from './notifications/showNotification.ts';
import { proxySetting, proxySettingNames } from './settings/proxySetting.ts';
import { shortestDelay } from './settings/strictestSetting.ts';
import {
  getLocalSetting,
  getMachineSetting,
  getOwnAndMerged,
  getSharedSetting,
} from './settings/userSettings.ts';
import { PopUpClaims } from './sharing/popUpClaims.ts';
import { BoundSecrets } from './storage/boundSecrets.ts';
import { ConnectionSecrets, type UnboundSecrets } from './storage/connectionSecrets.ts';
import { LostSecrets } from './storage/lostSecrets.ts';
import { LostStores } from './storage/lostStores.ts';
import { reportLostSecret } from './storage/reportLostSecret.ts';
import { reportLostStore } from './storage/reportLostStore.ts';
import { SecretWriteGuard } from './storage/secretWriteGuard.ts';

/** Creates the extension's shared services, such as the logger, the connection registry and the fleet model. */

/** The services that exist for the lifetime of the extension. */
export interface Services extends Disposable {
  readonly extensionUri: vscode.Uri;
  /** Persistent state of this window. */
  readonly windowState: vscode.Memento;
  /** Persistent state that all of the user's windows share. */
  readonly userState: vscode.Memento;
  /** Path of the file that maps intent documents to their runs. */
  readonly runsFile: string;
  readonly channel: vscode.LogOutputChannel;
  readonly logger: Logger;
  readonly secrets: UnboundSecrets;
  /** The tokens and keys of the connections and of NetBox. */
  readonly credentials: BoundSecrets;
  readonly openOptions: Omit<OpenConnectionOptions, 'secrets'>;
  readonly registry: ConnectionRegistry;
  readonly model: FleetModel;
  readonly tree: FleetTree;
  readonly notifications: NotificationQueue;
  /** Selects the one window that shows the pop-up of an event. */
  readonly popUps: PopUpClaims;
  readonly extensionId: string;
  /** Fires after the tree's filter changes. */
  readonly onDidChangeFilter: Emitter<void>;
}

/** Creates the services and connects them to each other. */
export function createServices(context: vscode.ExtensionContext): Services {
  const disposables = new DisposableStore();
  const channel = disposables.add(vscode.window.createOutputChannel('Proxbox', { log: true }));
  const knownSecrets = new KnownSecrets();
  const logger = createOutputLogger(channel, knownSecrets);
  const writeGuard =
    vscode.env.uiKind === vscode.UIKind.Web ? new SecretWriteGuard(context.globalStorageUri.fsPath) : null;
  const secrets = new ConnectionSecrets(
    context.secrets,
    knownSecrets,
    writeGuard,
    new LostSecrets(context.globalState, reportLostSecret),
  );
  const credentials = disposables.add(
    new BoundSecrets(secrets, (id) => findSecretOwner(id, getLocalSetting)),
  );
  disposables.add(reportWithheldSecrets(credentials, logger));
  const storeFolder = vscode.Uri.joinPath(context.globalStorageUri, 'stores').fsPath;
  const openOptions: Services['openOptions'] = {
    logger,
    selfContainedSecrets: secrets,
    programFolder: vscode.Uri.joinPath(context.extensionUri, 'dist').fsPath,
    storeFolder,
    userFolder: context.globalStorageUri.fsPath,
    pollIntervalMs,
    timelineRetentionDays,
    proxy: () => proxySetting((name) => getMachineSetting(`http.${name}`), process.env),
    remote:
      vscode.env.remoteName === undefined
        ? undefined
        : {
            extensionId: context.extension.id,
            runsLocally: context.extension.extensionKind === vscode.ExtensionKind.UI,
          },
    netboxConfigFor: (setting) => buildNetBoxConfig(setting, registry.settings, { credentials, logger }),
  };
  const lostStores = new LostStores({
    state: context.globalState,
    folder: storeFolder,
    report: (name) => reportLostStore(name, storeFolder),
    onDidStartAnew: (connectionId) => registry.reconnect(connectionId),
  });
  const registry: ConnectionRegistry = disposables.add(
    new ConnectionRegistry(secrets, credentials, async () => {
      const backend = await import('./connections/connectionBackend.ts');
      return {
        parse: backend.parseConnectionSettings,
        preserveInvalidClusters: backend.preserveInvalidClusters,
        retireStore(connectionId) {
          backend.retireConnectionStore(storeFolder, connectionId);
          void lostStores.forget(connectionId);
        },
        open: (setting, onRemovedElsewhere) =>
          backend.openConnection(setting, {
            ...openOptions,
            secrets: credentials,
            onRemovedElsewhere,
            lostStores,
            hasOutdatedSecrets: () => writeGuard?.isOutdated === true,
            locations: () => backend.locationSettings(getSharedSetting),
            thresholds: () => backend.thresholdSettings(getSharedSetting),
          }),
      };
    }),
  );
  const netboxChanges = onDidChangeNetBox(secrets, credentials, () => registry.restartEmbedded());
  disposables.add(toDisposable(() => netboxChanges.dispose()));
  disposables.add(
    vscode.workspace.onDidChangeConfiguration((event) => {
      if (
        ['thresholds', 'locations', 'timeline.retentionDays'].some((name) =>
          event.affectsConfiguration(`proxbox.${name}`),
        )
      )
        void registry.restartEmbedded();
      if (proxySettingNames.some((name) => event.affectsConfiguration(`http.${name}`)))
        registry.reconnectAll();
    }),
  );
  const model = disposables.add(new FleetModel(systemClock));
  const tree = disposables.add(createFleetTree(model, systemClock));
  const onDidChangeFilter = disposables.add(new Emitter<void>());
  const popUps = disposables.add(
    new PopUpClaims({ userFolder: openOptions.userFolder, clock: systemClock, logger }),
  );
  let wasFocused = false;
  const trackFocus = ({ focused }: vscode.WindowState): void => {
    if (focused && !wasFocused) popUps.recordFocus();
    wasFocused = focused;
  };
  trackFocus(vscode.window.state);
  disposables.add(vscode.window.onDidChangeWindowState(trackFocus));
  return {
    extensionUri: context.extensionUri,
    windowState: context.workspaceState,
    userState: context.globalState,
    runsFile: vscode.Uri.joinPath(context.globalStorageUri, 'runs.json').fsPath,
    channel,
    logger,
    secrets,
    credentials,
    openOptions,
    registry,
    model,
    tree,
    onDidChangeFilter,
    notifications: disposables.add(createNotificationQueue(popUps, logger)),
    popUps,
    extensionId: context.extension.id,
    dispose: () => disposables.dispose(),
  };
}

/** Returns the poll interval for servers without an event stream. An invalid setting falls back to the default. */
function pollIntervalMs(): number {
  return shortestDelay(getOwnAndMerged('pollIntervalSeconds'), { min: 5, max: 3600, fallback: 15 }) * 1000;
}

/** Returns how many days built-in aggregators retain the timeline. An invalid setting falls back to the default. */
function timelineRetentionDays(): number {
  const days = getSharedSetting('timeline.retentionDays');
  return typeof days === 'number' && Number.isInteger(days) && days >= 1 && days <= 3650 ? days : 30;
}
