import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { ToggledSubscription } from '../../base/toggledSubscription.ts';
import { BackupServerData } from '../../ui/backups/backupData.ts';
import { backupServerRows } from '../../ui/backups/backupServerRows.ts';
import type { Services } from '../services.ts';
import { ListView } from '../trees/listView.ts';

/** The Backup Servers view. It polls only while it is visible. */
export class BackupServerView implements Disposable {
  readonly view: ListView;
  readonly #disposables = new DisposableStore();

  constructor({ registry, model }: Services) {
    const data = this.#disposables.add(
      new BackupServerData({ model, clock: systemClock }, () => this.view.refresh()),
    );
    const dataLease = this.#disposables.add(new ToggledSubscription(() => registry.acquireData()));
    let isVisible = false;
    this.view = this.#disposables.add(
      new ListView({
        viewId: 'proxbox.backupServers',
        rows: () => backupServerRows(data.rows),
        canSelectMany: false,
        onDidChangeVisibility(visible) {
          isVisible = visible;
          dataLease.set(visible);
          data.setClusters(model.clusters(), visible);
        },
      }),
    );
    this.#disposables.add(
      model.onDidChange(() => {
        data.setClusters(model.clusters(), isVisible);
        this.view.refresh();
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
