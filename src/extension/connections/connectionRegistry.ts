import * as vscode from 'vscode';
import { Emitter, type Event } from '../../base/event.ts';
import { type Disposable, DisposableStore, toDisposable } from '../../base/lifecycle.ts';
import type { FleetConnection } from '../../client/connection.ts';
import type { ConsoleClient } from '../../client/consoleClient.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import type { NetBoxClient } from '../../client/netboxClient.ts';
import type { ConnectionSetting, ParsedConnections, SettingProblem } from '../settings/connectionSettings.ts';
import { getUserSetting, isRemoteSetting, setUserSetting } from '../settings/userSettings.ts';
import type { BoundSecrets } from '../storage/boundSecrets.ts';
import type { ConnectionSecret, UnboundSecrets } from '../storage/connectionSecrets.ts';
import { backupServersSecretId, channelsSecretId } from '../storage/connectionSecrets.ts';
import type { OpenedConnection } from './openConnection.ts';

/** Keeps the open connections in sync with the `proxbox.connections` setting. */

const section = 'proxbox';
const listKey = 'connections';

/** An enabled connection and its clients. */
export interface ActiveConnection {
  readonly setting: ConnectionSetting;
  readonly connection: FleetConnection;
  readonly intent: IntentClient;
  readonly netbox: NetBoxClient;
  readonly consoles: ConsoleClient;
  readonly identities: OpenedConnection['identities'];
  /** The demo's simulator, once it is running. */
  readonly simulatorAdmin: () => Promise<{ readonly url: string; readonly token: string } | null>;
}

/** The lazily loaded functions that the registry depends on. */
export interface ConnectionBackend {
  parse(value: unknown): ParsedConnections;
  preserveInvalidClusters(before: unknown, setting: ConnectionSetting): unknown;
  open(setting: ConnectionSetting, onRemovedElsewhere: () => void): OpenedConnection;
  retireStore(connectionId: string): void;
}

/**
 * Holds the configured connections and one live connection for each enabled entry. When an entry changes, only its
 * connection is reopened. When a secret changes, the connection reconnects and keeps its data.
 */
export class ConnectionRegistry implements Disposable {
  #backend: ConnectionBackend | null = null;
  readonly #secrets: UnboundSecrets;
  readonly #credentials: BoundSecrets;
  readonly #disposables = new DisposableStore();
  readonly #active = new Map<string, ActiveConnection & { readonly opened: OpenedConnection }>();
  readonly #changed = new Emitter<void>();
  #isDisposed = false;
  #leaseCount = 0;
  readonly #watches = new Map<string, Disposable>();
  /** Demos that another window has removed. A browser tab may not see the changed settings until it is reloaded. */
  readonly #removedElsewhere = new Set<string>();
  #settings: readonly ConnectionSetting[] = [];
  #problems: readonly SettingProblem[] = [];

  /** Fires when the list or the set of open connections changes. */
  readonly onDidChange: Event<void> = this.#changed.event;

  /** Resolves after the list is first read. */
  readonly ready: Promise<void>;

  /** @param load loads the backend, which activation does not have to wait for. */
  constructor(secrets: UnboundSecrets, credentials: BoundSecrets, load: () => Promise<ConnectionBackend>) {
    this.#credentials = credentials;
    this.#secrets = secrets;
    this.#disposables.add(
      vscode.workspace.onDidChangeConfiguration((event) => {
        if (!event.affectsConfiguration(`${section}.${listKey}`)) return;
        this.#removedElsewhere.clear();
        this.#syncWithSettings();
      }),
    );
    this.#disposables.add(secrets.onDidChange((connectionId) => this.reconnect(connectionId)));
    this.#disposables.add(credentials.onDidRebind((connectionId) => this.reconnect(connectionId)));
    this.ready = load().then((backend) => {
      this.#backend = backend;
      if (!this.#isDisposed) this.#syncWithSettings();
    });
  }

  /**
   * Keeps all current and future connections streaming until the result is disposed. Without such a lease, nothing is
   * fetched.
   */
  acquireData(): Disposable {
    this.#leaseCount += 1;
    if (this.#leaseCount === 1) for (const active of this.#active.values()) this.#watch(active);
    return toDisposable(() => {
      this.#leaseCount -= 1;
      if (this.#leaseCount > 0) return;
      for (const watch of this.#watches.values()) watch.dispose();
      this.#watches.clear();
    });
  }

  /** All valid entries, enabled or not. */
  get settings(): readonly ConnectionSetting[] {
    return this.#settings;
  }

  /** Errors in the invalid entries. */
  get problems(): readonly SettingProblem[] {
    return this.#problems;
  }

  get active(): ReadonlyMap<string, ActiveConnection> {
    return this.#active;
  }

  find(connectionId: string): ConnectionSetting | undefined {
    return this.#settings.find((setting) => setting.id === connectionId);
  }

  /**
   * Saves the user's edit of a connection. Its secret follows to the new addresses, unless it was withheld from `before`.
   *
   * @param before the entry from which `after` was derived. The settings may have changed since.
   */
  update(before: ConnectionSetting, after: ConnectionSetting): Promise<void> {
    return this.#credentials.edit(before, after, () => this.#save(after));
  }

  /** Adds an entry, or replaces the one with the same ID. Invalid entries are preserved. */
  async #save(setting: ConnectionSetting): Promise<void> {
    const list = rawList();
    const index = list.findIndex((entry) => hasId(entry, setting.id));
    if (index === -1) list.push(setting);
    else list[index] = this.#backend?.preserveInvalidClusters(list[index], setting) ?? setting;
    await writeList(list);
    if (this.#removedElsewhere.delete(setting.id)) this.#syncWithSettings();
  }

  /** Applies the current configuration to the built-in aggregators. */
  restartEmbedded(): void {
    for (const { setting, opened } of this.#active.values())
      if (setting.kind === 'proxmox') opened.reloadCredentials();
  }

  /** Opens a connection again, with its current secret. */
  reconnect(connectionId: string): void {
    this.#active.get(connectionId)?.opened.reloadCredentials();
  }

  /** Opens all connections except the demo again, with the current proxy. */
  reconnectAll(): void {
    for (const { setting, opened } of this.#active.values())
      if (setting.kind !== 'demo') opened.reloadCredentials();
  }

  /** Removes the entry, and its secrets unless other settings still use them. */
  async remove(connectionId: string, { keepsSecrets = false } = {}): Promise<void> {
    // Delete the secrets first: if that fails, the entry must stay too.
    if (!keepsSecrets && this.find(connectionId)?.kind !== 'demo') await this.#forget(connectionId);
    await writeList(rawList().filter((entry) => !hasId(entry, connectionId)));
  }

  /** Adds a new connection. All profiles share the secrets and stores, so its ID must be unused in all of them. */
  async add(setting: ConnectionSetting, secret: ConnectionSecret | null): Promise<void> {
    if (secret !== null) await this.#credentials.store(setting, secret);
    await this.#save(setting);
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#disposables.dispose();
    for (const active of this.#active.values()) active.opened.dispose();
    this.#active.clear();
    this.#changed.dispose();
  }

  async #forget(connectionId: string): Promise<void> {
    await this.ready;
    await this.#secrets.delete(channelsSecretId(connectionId));
    await this.#secrets.delete(backupServersSecretId(connectionId));
    await this.#secrets.delete(connectionId);
    this.#backend?.retireStore(connectionId);
  }

  #syncWithSettings(): void {
    if (this.#backend === null) return;
    const { connections: configured, problems } = this.#backend.parse(getUserSetting(listKey));
    const connections = configured.filter(({ id }) => !this.#removedElsewhere.has(id));
    const before = new Map(this.#settings.map((setting) => [setting.id, JSON.stringify(setting)]));
    this.#settings = connections;
    this.#problems = problems;
    const desired = new Map(connections.filter((entry) => entry.enabled).map((entry) => [entry.id, entry]));
    for (const [id, { setting, opened }] of [...this.#active]) {
      if (desired.get(id)?.kind === setting.kind) continue;
      this.#close(id);
      opened.stopDetachedProcesses();
    }
    for (const [id, setting] of desired) {
      if (this.#active.has(id) && before.get(id) === JSON.stringify(setting)) continue;
      this.#close(id);
      this.#activate(
        this.#backend.open(setting, () => this.#handleRemovedElsewhere(id)),
        setting,
      );
    }
    this.#changed.fire();
  }

  #handleRemovedElsewhere(connectionId: string): void {
    if (!this.#active.has(connectionId)) return;
    this.#removedElsewhere.add(connectionId);
    this.#close(connectionId);
    this.#syncWithSettings();
  }

  #activate(opened: OpenedConnection, setting: ConnectionSetting): void {
    const active = {
      setting,
      opened,
      connection: opened.connection,
      intent: opened.intent,
      netbox: opened.netbox,
      consoles: opened.consoles,
      identities: opened.identities,
      simulatorAdmin: opened.simulatorAdmin,
    };
    this.#active.set(setting.id, active);
    this.#watch(active);
  }

  #watch({ setting, connection }: ActiveConnection): void {
    this.#watches.get(setting.id)?.dispose();
    this.#watches.delete(setting.id);
    if (this.#leaseCount > 0) this.#watches.set(setting.id, connection.watch());
  }

  #close(connectionId: string): void {
    this.#watches.get(connectionId)?.dispose();
    this.#watches.delete(connectionId);
    this.#active.get(connectionId)?.opened.dispose();
    this.#active.delete(connectionId);
  }
}

function rawList(): unknown[] {
  const value = getUserSetting(listKey);
  return Array.isArray(value) ? [...value] : [];
}

async function writeList(list: readonly unknown[]): Promise<void> {
  // An empty list in the remote settings would hide the user's own connections.
  await setUserSetting(listKey, list.length === 0 && isRemoteSetting(listKey) ? undefined : list);
}

function hasId(entry: unknown, id: string): boolean {
  return typeof entry === 'object' && entry !== null && 'id' in entry && entry.id === id;
}
