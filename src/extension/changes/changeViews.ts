import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { activityRows } from '../../ui/activity/activityRows.ts';
import {
  approvalRequestRows,
  badgeText,
  pendingDecisionCount,
} from '../../ui/approvals/approvalRequestRows.ts';
import { RequestNotifier } from '../../ui/approvals/requestNotifier.ts';
import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import { startChangesPoller } from '../../ui/flows/serverPollers.ts';
import { changesContext } from '../../ui/palette/paletteContext.ts';
import type { RollingEvent } from '../../ui/rolling/rollingEvents.ts';
import { RollingEventDetector } from '../../ui/rolling/rollingEvents.ts';
import { activeServers } from '../connections/modelConnections.ts';
import { notificationSettings } from '../notifications/notificationSettings.ts';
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
      startChangesPoller(services.model, systemClock, () => activeServers(registry)),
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
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #render(): void {
    const { snapshots } = this.poller;
    this.approvals.refresh();
    this.activity.refresh();
    for (const notification of this.#requestNotifier.check(snapshots))
      this.services.notifications.add(notification);
    for (const event of this.#rollingEvents.check(snapshots))
      this.#onRollingEvent(event).catch((error: unknown) =>
        this.services.logger.error('Failed to show a rolling update notification', { error }),
      );
    const value = pendingDecisionCount(snapshots);
    this.approvals.view.badge = value === 0 ? undefined : { value, tooltip: badgeText(snapshots) };
    for (const [key, isSet] of Object.entries(changesContext(snapshots)))
      void vscode.commands.executeCommand('setContext', key, isSet);
  }
}
