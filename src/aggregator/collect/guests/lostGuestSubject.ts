import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import {
  type HealthChecks,
  type LostGuestSummary,
  lostGuestSchema,
} from '../../../contract/model/healthChecks.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { computeCompleteness } from '../model/completeness.ts';
import { haveSameNames } from '../model/diff.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { Subject, SubjectContext } from '../subject.ts';

/** The last result, which applies after a restart until the cluster has been checked. */
export const savedLossesSchema = z.object({ lostGuests: z.array(lostGuestSchema).catch([]) });
type SavedLosses = z.infer<typeof savedLossesSchema>;

/** The result of checking a cluster for lost guests. */
export interface LossResult {
  readonly lost: LostGuestSummary[];
  /** The VMIDs of the lost guests that were marked as not needed. */
  readonly dismissed: number[];
  /** Whether further guests are missing for a reason that is not known yet. */
  readonly hasSuspects: boolean;
}

const intervalsMs = { withLoss: 20_000, other: 60_000 };
/** How long an undecided check delays the all-clear for an outage. */
const maxPendingMs = 60_000;

/** Schedules the check for lost guests, and publishes its result. */
export class LostGuestSubject implements Subject<SavedLosses> {
  /** Runs the check, which needs the saved guests. It resolves to `null` if they cannot be read. */
  check: ((get: PveGet) => Promise<LossResult | null>) | null = null;
  readonly #context: SubjectContext;
  readonly #poller: KeyedPoller<LossResult>;
  #lost: LostGuestSummary[] = [];
  #dismissed: number[] = [];
  #listed: FleetRecords['guests'] = [];
  #isPending = true;
  /** When the cluster began to respond, on the monotonic clock. */
  #respondingSinceMs: number | null = null;

  constructor(context: SubjectContext) {
    this.#context = context;
    this.#poller = new KeyedPoller({
      clock: context.clock,
      intervalMs: ({ lost }) =>
        lost.length > 0 || this.#isPending ? intervalsMs.withLoss : intervalsMs.other,
      maxRetryMs: intervalsMs.other,
      read: () => this.#read(),
    });
  }

  afterRound({ clusters: [cluster] }: FleetRecords): void {
    const nowMs = this.#context.clock.monotonicMs();
    if (cluster?.freshness.error !== null) {
      this.#isPending = true;
      this.#respondingSinceMs = null;
      this.invalidate();
      return;
    }
    this.#respondingSinceMs ??= nowMs;
    if (nowMs - this.#respondingSinceMs >= maxPendingMs) this.#isPending = false;
    void this.readDue();
  }

  /** Runs the check if it is due, and the list of guests is complete. Never rejects. */
  async readDue(): Promise<void> {
    const {
      clusters: [cluster],
      guests,
    } = this.#context.records();
    if (
      this.check === null ||
      cluster?.freshness.error !== null ||
      computeCompleteness(cluster).guests !== 'complete'
    )
      return;
    if (!haveSameNames(this.#listed, guests)) this.invalidate();
    this.#listed = guests;
    await this.#poller.readDue(['']);
  }

  /** Stops reporting guests whose dismissal has been stored. */
  async dismiss(vmids: readonly number[]): Promise<void> {
    // A running check may have read the store before.
    await this.readDue();
    this.#lost = this.#lost.filter(({ vmid }) => !vmids.includes(vmid));
    this.#dismissed = [...new Set([...this.#dismissed, ...vmids])];
    this.#context.publishNow();
  }

  invalidate(): void {
    this.#poller.invalidate();
  }

  evaluate(): Partial<HealthChecks> {
    if (this.check === null) return {};
    return {
      ...(this.#lost.length > 0 && { lostGuests: this.#lost }),
      ...(this.#dismissed.length > 0 && { dismissedGuests: this.#dismissed }),
      ...(this.#isPending && { isLossCheckPending: true }),
    };
  }

  save(): SavedLosses {
    return { lostGuests: this.#lost };
  }

  restore({ lostGuests }: SavedLosses): void {
    if (this.#poller.value('') === null) this.#lost = lostGuests;
  }

  async #read(): Promise<LossResult | null> {
    const result = (await this.check?.(this.#context.get)) ?? null;
    if (result === null) return null;
    const isPending = this.#isPending && result.hasSuspects && result.lost.length === 0;
    if (
      isPending !== this.#isPending ||
      !deepEqual([result.lost, result.dismissed], [this.#lost, this.#dismissed])
    ) {
      this.#isPending = isPending;
      this.#lost = result.lost;
      this.#dismissed = result.dismissed;
      this.#context.changed();
    }
    return result;
  }
}
