import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { RouteCaller } from '../../contract/http/routeCall.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { PagePoller } from './pagePoller.ts';

export interface ServerReadOptions<T> {
  read(call: RouteCaller, serverVersion: string | null | undefined): Promise<T>;
  readonly intervalMs: (value: T | null) => number;
  readonly onChange: () => void;
  /** Selects the servers to read. Default: all. */
  readonly includes?: (connectionId: string) => boolean;
}

/** The last response of one server. It is kept if a later request fails. */
export interface ServerResult<T> {
  readonly value: T | null;
  readonly error: FleetError | null;
}

/** Polls one route on every server that has clusters, while a page is visible. No server waits for another. */
export class ServerReads<T> implements Disposable {
  readonly #model: FleetModel;
  readonly #clock: Clock;
  readonly #options: ServerReadOptions<T>;
  readonly #pollers = new Map<string, PagePoller<T>>();
  readonly #subscription: Disposable;
  #isVisible = false;

  constructor(
    { model, clock }: { readonly model: FleetModel; readonly clock: Clock },
    options: ServerReadOptions<T>,
  ) {
    this.#model = model;
    this.#clock = clock;
    this.#options = options;
    this.#subscription = model.onDidChange(() => this.#update());
  }

  resultOf(connectionId: string): ServerResult<T> {
    return this.#pollers.get(connectionId) ?? { value: null, error: null };
  }

  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    this.#update();
  }

  /** Reads one server again now. */
  async refresh(connectionId: string): Promise<void> {
    await this.#pollers.get(connectionId)?.readNow();
  }

  /** Reads all servers again, unless the page is hidden. */
  refreshIfVisible(): void {
    for (const poller of this.#pollers.values()) poller.refreshIfVisible();
  }

  dispose(): void {
    this.#subscription.dispose();
    for (const poller of this.#pollers.values()) poller.dispose();
  }

  #update(): void {
    const ids = new Set(
      this.#model.connections.flatMap(({ id, connection }) =>
        connection.store.list('clusters').size === 0 || this.#options.includes?.(id) === false ? [] : id,
      ),
    );
    for (const [id, poller] of this.#pollers) {
      if (ids.has(id)) continue;
      poller.dispose();
      this.#pollers.delete(id);
    }
    for (const id of ids) {
      const poller =
        this.#pollers.get(id) ??
        new PagePoller({ ...this.#options, clock: this.#clock, read: () => this.#read(id) });
      this.#pollers.set(id, poller);
      poller.setVisible(this.#isVisible);
    }
  }

  async #read(id: string): Promise<T> {
    // A connection is replaced when its settings change.
    const connection = this.#model.connections.find((candidate) => candidate.id === id);
    if (connection === undefined) throw new Error(`The connection ${id} was removed.`);
    const fleet = asFleetConnection(connection);
    return this.#options.read((route, options) => fleet.read(route, options), fleet.capabilities?.version);
  }
}
