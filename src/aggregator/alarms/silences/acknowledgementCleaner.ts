import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { SharedAcknowledgement } from '../../../contract/model/alarms/acknowledgement.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { baseAlarmId, hasExpired } from '../../../contract/model/alarms/suppressionScope.ts';
import { kindOfAlarmId } from '../../../domain/alarms/alarmIds.ts';
import { alarmKind } from '../../../domain/alarms/alarmKinds.ts';
import { isCoveredByAcknowledgement } from '../../../domain/alarms/suppression/acknowledgement.ts';
import type { Store } from '../../store/store.ts';
import type { AlarmFeed } from '../engine/alarmFeed.ts';
import { acknowledgementKey, type SuppressionPublisher } from './suppressionPublisher.ts';

/** Deletes acknowledgments that have expired, or whose alarm has ended or become worse. */

export interface AcknowledgementCleanerOptions {
  readonly alarms: Pick<AlarmFeed, 'all' | 'canConfirmEnd' | 'onDidChange'>;
  readonly publisher: SuppressionPublisher;
  readonly store: {
    readonly acknowledgements: Pick<Store['acknowledgements'], 'end'>;
    readonly audit: Pick<Store['audit'], 'begin' | 'complete'>;
  };
  readonly clock: Clock;
  readonly logger: Logger;
}

type EndReason = 'alarm_ended' | 'alarm_worsened' | 'expired';

/**
 * How long an alarm must be absent before its acknowledgment is deleted. It applies to alarms that this process has not
 * raised yet, and to risk alarms, which disappear briefly while they are recalculated.
 */
const absenceGraceMs = 30_000;
/**
 * The grace period for the aggregator's own alarms. After a restart, such an alarm reappears only after several
 * attempts have timed out.
 */
const serverAlarmGraceMs = 120_000;
const retryDelayMs = 5_000;

/** What this process has observed about an acknowledged alarm. */
interface Observation {
  /**
   * Whether the acknowledgment has covered the alarm at any time in this process. Until then, an alarm that looks worse
   * may only mean that our data is older than that of the aggregator that stored the acknowledgment.
   */
  wasCovered: boolean;
  absentSinceMs: number | null;
  endReason: EndReason | null;
  nextAttemptMs: number;
}

/** Deletes an acknowledgment when its alarm ends or gets worse, or when it expires, and journals that. */
export class AcknowledgementCleaner implements Disposable {
  readonly #options: AcknowledgementCleanerOptions;
  readonly #subscription: Disposable;
  readonly #deletions = new Set<Promise<void>>();
  #observations = new Map<string, Observation>();

  constructor(options: AcknowledgementCleanerOptions) {
    this.#options = options;
    this.#subscription = options.alarms.onDidChange(() => this.#check());
  }

  /** Resolves when the deletions that have started are finished. */
  async waitForDeletions(): Promise<void> {
    await Promise.all(this.#deletions);
  }

  dispose(): void {
    this.#subscription.dispose();
  }

  #check(): void {
    const { alarms, publisher, clock } = this.#options;
    const previous = this.#observations;
    this.#observations = new Map();
    if (publisher.storedAcknowledgements.size === 0) return;
    const current = new Map(
      alarms.all().map((alarm) => [`${alarm.cluster ?? ''} ${baseAlarmId(alarm.id)}`, alarm]),
    );
    for (const [cluster, acknowledgements] of publisher.storedAcknowledgements)
      for (const acknowledgement of acknowledgements) {
        const key = acknowledgementKey(cluster, acknowledgement);
        const observation = previous.get(key) ?? {
          wasCovered: false,
          absentSinceMs: null,
          endReason: null,
          nextAttemptMs: Number.NEGATIVE_INFINITY,
        };
        this.#observations.set(key, observation);
        const alarm = current.get(`${cluster ?? ''} ${baseAlarmId(acknowledgement.alarm)}`);
        observation.endReason ??= this.#observe(cluster, acknowledgement, alarm, observation);
        if (observation.endReason === null || clock.monotonicMs() < observation.nextAttemptMs) continue;
        observation.nextAttemptMs = clock.monotonicMs() + retryDelayMs;
        const deletion = this.#delete(cluster, acknowledgement, observation.endReason);
        this.#deletions.add(deletion);
        void deletion.then(() => this.#deletions.delete(deletion));
      }
  }

  /** Updates the observation, and returns why the acknowledgment has ended; `null` if it has not. */
  #observe(
    cluster: string | null,
    acknowledgement: SharedAcknowledgement,
    alarm: FleetAlarm | undefined,
    observation: Observation,
  ): EndReason | null {
    const { alarms, clock } = this.#options;
    if (hasExpired(acknowledgement, clock.now())) return 'expired';
    const id = acknowledgement.alarm;
    if (alarm !== undefined) {
      observation.absentSinceMs = null;
      const guests = alarm.guests.map(({ vmid }) => vmid);
      if (!isCoveredByAcknowledgement({ ...acknowledgement, id }, { ...alarm, guests }))
        return observation.wasCovered ? 'alarm_worsened' : null;
      observation.wasCovered = true;
      return null;
    }
    // A client of another version may have alarms that this server does not evaluate.
    const kind = kindOfAlarmId(id);
    const hasEnded =
      cluster === null ||
      (kind !== undefined && alarms.canConfirmEnd({ id, kind, cluster, sinceMs: acknowledgement.atMs }));
    if (!hasEnded) {
      observation.absentSinceMs = null;
      return null;
    }
    observation.absentSinceMs ??= clock.monotonicMs();
    const isCertain = observation.wasCovered && (kind === undefined || alarmKind(kind).isRisk !== true);
    const graceMs = cluster === null ? serverAlarmGraceMs : absenceGraceMs;
    return isCertain || clock.monotonicMs() - observation.absentSinceMs >= graceMs ? 'alarm_ended' : null;
  }

  /**
   * Deletes an acknowledgment. Never rejects. Of several aggregators, only the one that deletes the row writes the
   * journal entry.
   */
  async #delete(
    cluster: string | null,
    acknowledgement: SharedAcknowledgement,
    reason: EndReason,
  ): Promise<void> {
    const { publisher, store, logger } = this.#options;
    const { alarm, atMs, by } = acknowledgement;
    try {
      publisher.withdraw(cluster, acknowledgement);
      if (await store.acknowledgements.end(cluster, alarm, atMs)) {
        const entry = await store.audit.begin({
          actor: 'proxbox',
          action: 'alarm_acknowledgement_end',
          cluster,
          target: alarm,
          details: { acknowledged_by: by, reason },
        });
        await store.audit.complete(entry, { result: 'succeeded' });
      }
      await publisher.reload();
    } catch (error) {
      logger.warn('could not remove an acknowledgment', { cluster, error });
    }
  }
}
