import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { NetBoxSyncService } from '../netbox/netboxSyncService.ts';
import type { RegisteredNetBox } from './pluginNetBox.ts';

export interface RegisteredSyncServiceOptions {
  /** Returns the currently registered NetBox, or `null` if there is none. */
  readonly registered: () => Promise<RegisteredNetBox | null>;
  readonly open: (netbox: RegisteredNetBox) => NetBoxSyncService;
}

/** The sync service of the NetBox that the plugin registered, which can be added, changed or removed at run time. */
export class RegisteredSyncService implements Disposable {
  readonly #options: RegisteredSyncServiceOptions;
  #kept: { readonly netbox: RegisteredNetBox; readonly syncService: NetBoxSyncService } | null = null;
  #isDisposed = false;

  constructor(options: RegisteredSyncServiceOptions) {
    this.#options = options;
  }

  /**
   * Returns the service, or `null` if no NetBox is registered. A running sync finishes with its original address and
   * token.
   */
  async current(): Promise<NetBoxSyncService | null> {
    const netbox = await this.#options.registered();
    if (this.#isDisposed) return null;
    const kept = this.#kept;
    if (kept !== null && (kept.syncService.state.running !== null || deepEqual(kept.netbox, netbox)))
      return kept.syncService;
    kept?.syncService.dispose();
    this.#kept = netbox === null ? null : { netbox, syncService: this.#options.open(netbox) };
    return this.#kept?.syncService ?? null;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#kept?.syncService.dispose();
  }
}
