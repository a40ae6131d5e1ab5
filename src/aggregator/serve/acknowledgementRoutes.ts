import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { acknowledgementRoutes } from '../../contract/acknowledgementRoutes.ts';
import type { AuditJournal } from '../audit/auditJournal.ts';
import type { FleetCollector } from '../collector.ts';
import type { AcknowledgementRepository } from '../store/acknowledgementRepository.ts';
import { acknowledgementLimits, withinLimits } from './acknowledgementLimits.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';
import { auditActorOf } from './identityRoutes.ts';
import { ReplyError, unknownCluster } from './replyError.ts';
import type { RouteRegistrar } from './routeRegistrar.ts';

export interface AcknowledgementsOptions {
  readonly repository: AcknowledgementRepository;
  readonly journal: Pick<AuditJournal, 'begin' | 'complete'>;
  readonly collector: FleetCollector;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How soon clients see acknowledgements made on another aggregator with the same store. */
const reloadIntervalMs = 5_000;

/** Acknowledgements expire after a month, when their reason is likely to be forgotten. */
const retentionMs = 30 * 24 * 3_600_000;

/** The maximum age of the guest list that an acknowledgement is checked against, and how long to wait for it. */
const guestsMaxAgeMs = 60_000;
const guestsTimeoutMs = 2_000;

/**
 * Registers the routes for acknowledging alarms, and publishes the acknowledgements in the cluster records. Dispose
 * of the result to stop publishing.
 */
export function registerAcknowledgementRoutes(
  registrar: RouteRegistrar,
  { repository, journal, collector, clock, logger }: AcknowledgementsOptions,
): Disposable {
  let reloadedMs = Number.NEGATIVE_INFINITY;
  let lastReload: Promise<void> = Promise.resolve();
  const publish = async (): Promise<void> => {
    const byCluster = await repository.list(clock.now() - retentionMs);
    for (const { key } of collector.readers)
      collector.setSuppressions(key, {
        acknowledgements: [...withinLimits(byCluster.get(key) ?? [])],
        silences: [],
        intentionallyOff: [],
      });
  };
  /** Reloads sequentially, so that an older list never replaces a newer one. */
  const reload = (): Promise<void> => {
    reloadedMs = clock.monotonicMs();
    lastReload = lastReload.catch(() => undefined).then(publish);
    return lastReload;
  };
  const reloadIfDue = (): void => {
    if (clock.monotonicMs() - reloadedMs < reloadIntervalMs) return;
    reload().catch((error: unknown) => logger.warn('could not read the acknowledgments', { error }));
  };
  const requireCluster = (key: string): void => {
    if (!collector.readers.some((reader) => reader.key === key)) throw unknownCluster();
  };
  /** Drops unknown guests instead of rejecting them, because a guest may have been removed since the alarm was shown. */
  const existingGuests = async (cluster: string, vmids: readonly number[]): Promise<number[]> => {
    if (vmids.length > 0) await collector.ensureFresh(guestsMaxAgeMs, guestsTimeoutMs, cluster);
    const records = collector.records(cluster);
    const known = new Set(records?.guests.map(({ vmid }) => vmid));
    // A cluster that was never read has no lists to check against.
    const isRead = (records?.nodes.length ?? 0) > 0;
    return [...new Set(vmids)].filter((vmid) => !isRead || known.has(vmid));
  };

  registrar.route(acknowledgementRoutes.acknowledge, async ({ params: { cluster }, body }, request) => {
    requireCluster(cluster);
    const auditActor = auditActorOf(request);
    const { alarm } = body;
    const guests = await existingGuests(cluster, body.guests);
    const acknowledgement = {
      alarm,
      guests,
      by: auditActor.actor,
      atMs: clock.now(),
      severity: null,
      comment: null,
      expiresAtMs: null,
    };
    const current = (await repository.list(clock.now() - retentionMs)).get(cluster) ?? [];
    const all = [...current.filter((existing) => existing.alarm !== alarm), acknowledgement];
    if (withinLimits(all).length < all.length) throw limitReached(cluster);
    const details = { guests: guests.length };
    const entry = await journal.begin({
      ...auditActor,
      action: 'alarm_acknowledge',
      cluster,
      target: alarm,
      details,
    });
    await repository.deleteBefore(clock.now() - retentionMs);
    await repository.save(cluster, acknowledgement);
    await journal.complete(entry, { result: 'succeeded' });
    await reload();
    return acknowledgement;
  });

  registrar.route(
    acknowledgementRoutes.endAcknowledgement,
    async ({ params: { cluster }, body }, request) => {
      requireCluster(cluster);
      const { alarm, atMs } = body;
      // Every client reports the end of an alarm, but only the first report is journaled.
      const found = (await repository.list(atMs))
        .get(cluster)
        ?.find((existing) => existing.alarm === alarm && existing.atMs === atMs);
      if (found === undefined) return { ended: false };
      const entry = await journal.begin({
        ...auditActorOf(request),
        action: 'alarm_acknowledgement_end',
        cluster,
        target: alarm,
        details: { acknowledged_by: found.by },
      });
      const ended = await repository.end(cluster, alarm, atMs);
      await journal.complete(entry, { result: ended ? 'succeeded' : 'skipped' });
      if (ended) await reload();
      return { ended };
    },
  );

  reloadIfDue();
  // Records change constantly while clusters are polled, so this reloads regularly then, and never while idle.
  return collector.onDidChange(reloadIfDue);
}

function limitReached(cluster: string): ReplyError {
  const { alarms, guests } = acknowledgementLimits;
  return ReplyError.rejection(
    409,
    'too_many_acknowledgements',
    apiErrorMessages.tooManyAcknowledgements({ cluster, alarms, guests }),
  );
}
