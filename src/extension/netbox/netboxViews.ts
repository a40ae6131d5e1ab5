import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { startNetBoxPoller } from '../../ui/flows/serverPollers.ts';
import type { NetBoxPoller } from '../../ui/netbox/netboxPoller.ts';
import { netboxRows } from '../../ui/netbox/netboxRows.ts';
import { subjectLabel } from '../../ui/netbox/subjectLabel.ts';
import { activeServers } from '../connections/modelConnections.ts';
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
      startNetBoxPoller(services.model, systemClock, () => activeServers(registry)),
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
    this.#diagnostics.show(snapshots);
    this.view.refresh();
    void vscode.commands.executeCommand('setContext', 'proxbox.hasNetBox', snapshots.length > 0);
  }
}
