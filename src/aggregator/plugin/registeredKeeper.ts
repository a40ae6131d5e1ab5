import { deepEqual } from '../../base/deepEqual.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { NetBoxSyncService } from '../netbox/netboxSyncService.ts';
import type { RegisteredNetBox } from './pluginNetBox.ts';

export interface RegisteredKeeperOptions {
  /** What the plugin has registered now; `null` for nothing. */
  readonly registered: () => Promise<RegisteredNetBox | null>;
  readonly open: (netbox: RegisteredNetBox) => NetBoxSyncService;
}

/** The keeper of the NetBox that the plugin has registered, which may come, change and go while the aggregator runs. */
export class RegisteredKeeper implements Disposable {
  readonly #options: RegisteredKeeperOptions;
  #kept: { readonly netbox: RegisteredNetBox; readonly keeper: NetBoxSyncService } | null = null;
  #isDisposed = false;

  constructor(options: RegisteredKeeperOptions) {
    this.#options = options;
  }

  /** `null` while none is registered. An update that runs ends with the address and token that it began with. */
  async current(): Promise<NetBoxSyncService | null> {
    const netbox = await this.#options.registered();
    if (this.#isDisposed) return null;
    const kept = this.#kept;
    if (kept !== null && (kept.keeper.state.running !== null || deepEqual(kept.netbox, netbox)))
      return kept.keeper;
    kept?.keeper.dispose();
    this.#kept = netbox === null ? null : { netbox, keeper: this.#options.open(netbox) };
    return this.#kept?.keeper ?? null;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#kept?.keeper.dispose();
  }
}
