import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import { activityRows } from '../../ui/activity/activityRows.ts';
import {
  approvalRequestRows,
  badgeText,
  pendingDecisionCount,
} from '../../ui/approvals/approvalRequestRows.ts';
import { RequestNotifier } from '../../ui/approvals/requestNotifier.ts';
import { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { RollingEvent } from '../../ui/rolling/rollingEvents.ts';
import { RollingEventDetector } from '../../ui/rolling/rollingEvents.ts';
import { notificationSettings } from '../notifications/notificationSettings.ts';
import { showNotification } from '../notifications/showNotification.ts';
import type { Services } from '../services.ts';
import { ListView } from '../trees/listView.ts';

/** The Approvals and Activity views and the poller that supplies their data. */
export class ChangeViews implements Disposable {
  readonly services: Services;
  readonly poller: ChangesPoller;

  readonly approvals: ListView;
  readonly activity: ListView;
  readonly #onRollingEvent: (event: RollingEvent) => Promise<void>;
  readonly #rollingEvents = new RollingEventDetector();
  readonly #disposables = new DisposableStore();
  readonly #requestNotifier = new RequestNotifier(notificationSettings);

  constructor(services: Services, onRollingEvent: (event: RollingEvent) => Promise<void>) {
    this.services = services;
    const { registry } = services;
    this.poller = this.#disposables.add(
      new ChangesPoller({
        clock: systemClock,
        connections: () =>
          [...registry.active.values()].map(({ setting, connection, intent }) => ({
            id: setting.id,
            name: setting.name,
            intent,
            clusterNameOf: (key) => clusterNameByKey(services.model, setting.id, key),
            isLive: connection.state.kind === 'live' && connection.capabilities?.fleet === true,
          })),
      }),
    );
    this.#onRollingEvent = onRollingEvent;
    const serverNowMs = (connectionId: string): number =>
      systemClock.now() - services.model.clockOffsetMs(connectionId);
    // A different key can belong to a different user with different permissions.
    this.#disposables.add(
      services.secrets.onDidChange((connectionId) => void this.poller.onIdentityChanged(connectionId)),
    );
    const createVisibilityHandler = (): ((visible: boolean) => void) => {
      const subscription = this.#disposables.add(
        new ToggledSubscription(() => {
          const handles = [registry.acquireData(), this.poller.watch()];
          return toDisposable(() => handles.forEach((handle) => void handle.dispose()));
        }),
      );
      return (visible) => subscription.set(visible);
    };
    this.approvals = this.#disposables.add(
      new ListView({
        viewId: 'proxbox.deletions',
        rows: () => approvalRequestRows(this.poller.snapshots, serverNowMs),
        canSelectMany: true,
        onDidChangeVisibility: createVisibilityHandler(),
      }),
    );
    this.activity = this.#disposables.add(
      new ListView({
        viewId: 'proxbox.activity',
        rows: () => activityRows(this.poller.snapshots, serverNowMs),
        canSelectMany: false,
        onDidChangeVisibility: createVisibilityHandler(),
      }),
    );
    this.#disposables.add(this.poller.onDidChange(() => this.#render()));
    this.#disposables.add(
      services.model.onDidChange(({ connections }) => {
        if (connections.size > 0) this.poller.connectionsChanged();
      }),
    );
    void this.poller.refresh();
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #render(): void {
    const { snapshots } = this.poller;
    for (const snapshot of snapshots) this.services.model.setPermissions(snapshot.connectionId, snapshot);
    this.approvals.refresh();
    this.activity.refresh();
    for (const notification of this.#requestNotifier.check(snapshots))
      void showNotification(this.services.logger, notification);
    for (const event of this.#rollingEvents.check(snapshots))
      this.#onRollingEvent(event).catch((error: unknown) =>
        this.services.logger.error('Failed to show a rolling update notification', { error }),
      );
    const value = pendingDecisionCount(snapshots);
    this.approvals.view.badge = value === 0 ? undefined : { value, tooltip: badgeText(snapshots) };
    const supportsChanges = snapshots.some((snapshot) => snapshot.supportsChanges === true);
    void vscode.commands.executeCommand('setContext', 'proxbox.supportsChanges', supportsChanges);
    const hasRequests = snapshots.some(({ requests }) => requests.length > 0);
    void vscode.commands.executeCommand('setContext', 'proxbox.has.request', hasRequests);
    const hasRollingUpdates = snapshots.some(({ rollingUpdates = [] }) => rollingUpdates.length > 0);
    void vscode.commands.executeCommand('setContext', 'proxbox.has.rollingUpdate', hasRollingUpdates);
  }
}
