import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { NetBoxSyncService } from '../netbox/netboxSyncService.ts';
import type { RegisteredNetBox } from './pluginNetBox.ts';

/** Provides the sync service for the NetBox instance that the plugin registered. */

export interface RegisteredSyncServiceOptions {
  /** Returns the currently registered NetBox, or `null` if there is none. */
  readonly getRegistered: () => Promise<RegisteredNetBox | null>;
  readonly open: (netbox: RegisteredNetBox) => NetBoxSyncService;
}

/** The sync service of the NetBox that the plugin registered, which can be added, changed or removed at run time. */
export class RegisteredSyncService implements Disposable {
  readonly #options: RegisteredSyncServiceOptions;
  #current: { readonly netbox: RegisteredNetBox; readonly syncService: NetBoxSyncService } | null = null;
  #isDisposed = false;

  constructor(options: RegisteredSyncServiceOptions) {
    this.#options = options;
  }

  /**
   * Returns the service, or `null` if no NetBox is registered. A running sync finishes with its original address and
   * token.
   */
  async current(): Promise<NetBoxSyncService | null> {
    const netbox = await this.#options.getRegistered();
    if (this.#isDisposed) return null;
    const current = this.#current;
    if (current !== null && (current.syncService.state.running !== null || deepEqual(current.netbox, netbox)))
      return current.syncService;
    current?.syncService.dispose();
    this.#current = netbox === null ? null : { netbox, syncService: this.#options.open(netbox) };
    return this.#current?.syncService ?? null;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#current?.syncService.dispose();
  }
}
