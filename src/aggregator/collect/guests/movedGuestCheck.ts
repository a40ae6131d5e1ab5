import type { MovedGuest } from '../../../contract/model/healthChecks.ts';
import type { GuestMove } from '../../store/repositories/recoveryRepository.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

const intervalMs = 30_000;

/** Finds the guests that a recovery has moved away from a node that has not booted since, and so may still run them. */
export class MovedGuestCheck implements BackgroundCheck {
  guests: MovedGuest[] = [];
  /** Reads the moves of the cluster's recoveries. */
  readMoves: () => Promise<readonly GuestMove[]> = async () => [];
  readonly #moves: KeyedPoller<readonly GuestMove[]>;

  constructor({ clock }: CheckOptions) {
    this.#moves = new KeyedPoller({
      clock,
      changed: () => undefined,
      maxRetryMs: intervalMs,
      intervalMs: () => intervalMs,
      read: () => this.readMoves(),
    });
  }

  update({ records: { nodes } }: CheckInput): void {
    // A slow store must not delay the other checks.
    void this.#moves.readDue(['']);
    const moves = this.#moves.value('');
    if (moves === null) return;
    this.guests = moves.flatMap(({ vmid, from, atMs }) => {
      const bootedAtMs = nodes.find(({ name }) => name === from)?.bootedAtMs;
      const wasListed = this.guests.some((guest) => guest.vmid === vmid && guest.from === from);
      return (bootedAtMs === undefined ? wasListed : bootedAtMs <= atMs) ? { vmid, from } : [];
    });
  }

  /** Returns none, because a finding stays until it is disproved. */
  gaps(): CheckGap[] {
    return [];
  }
}
