import { formatDayAndTime } from '../../base/formatTime.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { DataLoss } from '../../contract/model/storage/dataLoss.ts';
import { connectivityAlarmMessages } from '../../domain/alarms/rules/connectivityAlarmMessages.ts';
import type { ClusterEntry } from '../../domain/fleet/fleetModel.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { buttons, section } from '../pages/blocks.ts';
import type { PageContent, PageServices } from '../pages/pageController.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { recoveryList } from './recoveryBlocks.ts';
import { recoveryMessages } from './recoveryMessages.ts';

const intervalMs = 30_000;

/** Shows a guest's row of the recovery list, which is all that a restarted aggregator has of an unreachable cluster. */
export class LostGuest implements Disposable {
  readonly #poller: PagePoller<DataLoss | null>;
  readonly #findLostCluster: () => ClusterEntry | undefined;

  constructor({ model, clock }: PageServices, guestId: string, clusterId: string, onChange: () => void) {
    this.#findLostCluster = () => {
      const entry = model.entryOf(clusterId);
      return model.guest(guestId) === undefined && entry?.record.freshness.error != null ? entry : undefined;
    };
    this.#poller = new PagePoller({
      clock,
      onChange,
      intervalMs: () => intervalMs,
      read: () => this.#read(),
    });
  }

  /** Polls while the page is visible and the guest is lost. Call it when either may have changed. */
  update(isVisible: boolean): void {
    this.#poller.setVisible(isVisible && this.#findLostCluster() !== undefined);
  }

  /** Returns `null` unless the guest is known only from the recovery list. */
  blocks(vmid: number | undefined): PageContent['blocks'] | null {
    const entry = this.#findLostCluster();
    const { guests = [], lastKnownAtMs } = this.#poller.value ?? {};
    const guest = guests.find((other) => other.vmid === vmid);
    if (entry === undefined || guest === undefined || lastKnownAtMs === undefined) return null;
    return [
      section(
        'lostGuest',
        recoveryMessages.lastKnownState({ time: formatDayAndTime(lastKnownAtMs) }),
        recoveryList([guest]),
        buttons({
          label: connectivityAlarmMessages.showRecoveryList(),
          action: { kind: 'dataLoss', id: entry.id },
        }),
      ),
    ];
  }

  dispose(): void {
    this.#poller.dispose();
  }

  async #read(): Promise<DataLoss | null> {
    const entry = this.#findLostCluster();
    if (entry === undefined) return null;
    return asFleetConnection(entry.connection).read(routes.dataLoss, {
      params: { cluster: entry.record.key },
      query: {},
    });
  }
}
