import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { NetBoxPoller } from '../../ui/netbox/netboxPoller.ts';
import { netboxRows } from '../../ui/netbox/netboxRows.ts';
import { updateNetBoxStatuses } from '../../ui/netbox/netboxStatuses.ts';
import { subjectLabel } from '../../ui/netbox/subjectLabel.ts';
import type { Services } from '../services.ts';
import { ListView } from '../trees/listView.ts';
import { DriftDiagnostics } from './driftDiagnostics.ts';

/** The NetBox view and its poller, which also supplies the NetBox data that other views show. */
export class NetBoxViews implements Disposable {
  readonly services: Services;
  readonly poller: NetBoxPoller;
  readonly view: ListView;
  readonly #disposables = new DisposableStore();
  readonly #diagnostics: DriftDiagnostics;

  constructor(services: Services) {
    this.services = services;
    const { registry, model } = services;
    this.poller = this.#disposables.add(
      new NetBoxPoller({
        clock: systemClock,
        connections: () =>
          [...registry.active.values()].map(({ setting, connection, netbox }) => ({
            id: setting.id,
            name: setting.name,
            netbox,
            isLive: connection.state.kind === 'live' && connection.capabilities?.fleet === true,
          })),
      }),
    );
    this.#diagnostics = this.#disposables.add(
      new DriftDiagnostics((connectionId, subject) => this.labelOf(connectionId, subject)),
    );
    const dataLease = this.#disposables.add(new ToggledSubscription(() => this.acquireData()));
    this.view = this.#disposables.add(
      new ListView({
        viewId: 'proxbox.netbox',
        rows: () =>
          netboxRows(this.poller.snapshots, {
            labelOf: (connectionId, subject) => this.labelOf(connectionId, subject),
            clustersOf: (connectionId) => model.clustersOf(connectionId).map(({ record }) => record.key),
          }),
        canSelectMany: true,
        onDidChangeVisibility: (visible) => dataLease.set(visible),
      }),
    );
    this.#disposables.add(this.poller.onDidChange(() => this.#render()));
    // An aggregator that has just connected may have NetBox configured.
    this.#disposables.add(
      model.onDidChange(({ connections }) => {
        if (connections.size > 0) void this.poller.refresh();
      }),
    );
    void this.poller.refresh();
  }

  /** Keeps the clusters and NetBox polled until the result is disposed. */
  acquireData(): Disposable {
    const handles = [this.services.registry.acquireData(), this.poller.watch()];
    return toDisposable(() => handles.forEach((handle) => void handle.dispose()));
  }

  /** Returns the display name of a cluster, node or guest in a report. */
  labelOf(connectionId: string, subject: string): string {
    return subjectLabel(this.services.model, connectionId, subject);
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  #render(): void {
    const { snapshots } = this.poller;
    updateNetBoxStatuses(this.services.model, snapshots);
    this.#diagnostics.show(snapshots);
    this.view.refresh();
    void vscode.commands.executeCommand('setContext', 'proxbox.hasNetBox', snapshots.length > 0);
  }
}
