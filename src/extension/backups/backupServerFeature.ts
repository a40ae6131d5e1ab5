import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import type { Services } from '../services.ts';

/** Loads the Backup Servers view, and shows it while a cluster uses a monitored server. */
export class BackupServerFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();
  #isShown = false;
  readonly load = loadOnce(async () => {
    const { BackupServerView } = await import('../monitoring.ts');
    return this.#disposables.add(new BackupServerView(this.#services));
  });

  constructor(services: Services) {
    this.#services = services;
    this.#disposables.add(
      services.model.onDidChange(() => {
        this.#update().catch((error: unknown) =>
          services.logger.error('Failed to load the Backup Servers view', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  async #update(): Promise<void> {
    const isUsed = this.#services.model
      .clusters()
      .some(({ record }) => record.backups?.servers !== undefined);
    if (isUsed === this.#isShown) return;
    this.#isShown = isUsed;
    await this.load();
    await vscode.commands.executeCommand('setContext', 'proxbox.hasBackupServers', this.#isShown);
  }
}
