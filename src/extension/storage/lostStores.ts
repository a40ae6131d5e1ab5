import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import type * as vscode from 'vscode';
import { connectionStoreFile } from './connectionStores.ts';

interface Connection {
  readonly id: string;
  readonly name: string;
}

export interface LostStoresOptions {
  /** It outlasts the folder, which VS Code deletes when the extension is uninstalled. */
  readonly state: Pick<vscode.Memento, 'get' | 'update'>;
  readonly folder: string;
  /** Called once per window and connection. Resolves to whether the user wants to start with an empty store. */
  readonly report: (connectionName: string) => Promise<boolean>;
  readonly onDidStartAnew: (connectionId: string) => void;
}

/** Distinguishes a direct connection's first start from the loss of its store, after which lost guests would look fine. */
export class LostStores {
  readonly #options: LostStoresOptions;
  readonly #reportedIds = new Set<string>();

  constructor(options: LostStoresOptions) {
    this.#options = options;
  }

  /** Records that a connection's store exists, if it does. */
  async record(connectionId: string): Promise<void> {
    const { state } = this.#options;
    const key = this.#stateKey(connectionId);
    if (state.get(key) !== true && existsSync(this.#file(connectionId))) await state.update(key, true);
  }

  /** Makes the next start of a connection with this ID a first start. */
  async forget(connectionId: string): Promise<void> {
    await this.#options.state.update(this.#stateKey(connectionId), undefined);
  }

  /** Returns whether a recorded store is missing, and offers to start anew if so. */
  checkLost(connection: Connection): boolean {
    const { id } = connection;
    const isLost = this.#options.state.get(this.#stateKey(id)) === true && !existsSync(this.#file(id));
    if (isLost && !this.#reportedIds.has(id)) void this.#offerNewStore(connection);
    return isLost;
  }

  async #offerNewStore({ id, name }: Connection): Promise<void> {
    const { folder, report, onDidStartAnew } = this.#options;
    this.#reportedIds.add(id);
    if (!(await report(name))) return;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // Appending keeps a file that was put back while the question was open.
    writeFileSync(this.#file(id), '', { flag: 'a', mode: 0o600 });
    onDidStartAnew(id);
  }

  #file(connectionId: string): string {
    return connectionStoreFile(this.#options.folder, connectionId);
  }

  /** Local and remote windows share the state, but each machine has its own stores. */
  #stateKey(connectionId: string): string {
    return `storeCreated.${JSON.stringify([hostname(), this.#options.folder, connectionId])}`;
  }
}
