import type { FastifyRequest } from 'fastify';
import type { Clock } from '../../../base/clock.ts';
import { type Attention, attentionRoutes as routes } from '../../../contract/alarms/attentionRoutes.ts';
import { advisoryMessages } from '../../../domain/alarms/advisories/advisoryMessages.ts';
import {
  attentionItems,
  describeGaps,
  dismissalMs,
  listItems,
} from '../../../domain/alarms/advisories/attentionItems.ts';
import type { ClusterEntry } from '../../../domain/fleet/fleetModel.ts';
import type { AdvisoryMonitor } from '../../alarms/advisories/advisoryMonitor.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { SuppressionPublisher } from '../../alarms/silences/suppressionPublisher.ts';
import type { StorageForecastReader } from '../../collect/details/storageForecasts.ts';
import type { Store } from '../../store/store.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { auditActorOf } from './identityRoutes.ts';
import { loadClusterEntries } from './loadClusterEntries.ts';
import { silenceMessages } from './silenceMessages.ts';

export interface AttentionRoutesOptions {
  readonly alarms: AlarmEngine;
  readonly advisories: AdvisoryMonitor;
  readonly forecasts: Pick<StorageForecastReader, 'read'>;
  readonly publisher: Pick<SuppressionPublisher, 'reload'> | undefined;
  /** Without a store, items cannot be dismissed. */
  readonly store: Pick<Store, 'dismissals' | 'audit'> | null;
  readonly clock: Clock;
}

const longestAgeSeconds = 3_600;
/** Every user may dismiss an advisory, so it returns after a year at the latest. */
const maxDismissalMs = 366 * 86_400_000;

/**
 * Runs all checks for advisories in one cluster, or in all that the caller may view, and returns those clusters.
 *
 * @param maxAgeSeconds `null` accepts what is known.
 */
export async function checkClusters(
  { alarms, advisories }: Pick<AttentionRoutesOptions, 'alarms' | 'advisories'>,
  request: FastifyRequest,
  key: string | undefined,
  maxAgeSeconds: number | null,
): Promise<ClusterEntry[]> {
  const entries = await loadClusterEntries(alarms, request, key);
  await advisories.check(
    entries.map(({ record }) => record.key),
    maxAgeSeconds === null ? null : maxAgeSeconds * 1000,
  );
  return entries.map((entry) => alarms.model.clusterEntry(entry.id) ?? entry);
}

/** Registers the routes that list and dismiss advisories as attention items, and the storage forecasts. */
export function registerAttentionRoutes(registrar: RouteRegistrar, options: AttentionRoutesOptions): void {
  const { alarms, store, publisher, forecasts, clock } = options;
  const { model } = alarms;

  registrar.route(routes.attention, async ({ query }, request): Promise<Attention> => {
    const maxAgeSeconds = query.maxAgeSeconds ?? (query.cached === 'true' ? null : 300);
    const [entries, dismissals] = await Promise.all([
      checkClusters(options, request, query.cluster, maxAgeSeconds),
      store?.dismissals.list(clock.now()).catch(() => null),
    ]);
    const storeNotes = entries
      .slice(0, dismissals === null ? 1 : 0)
      .map(({ record }) => ({ cluster: record.key, reason: advisoryMessages.dismissalsUnavailable() }));
    const { notChecked, isLoading } = describeGaps(model, entries);
    const items = entries.flatMap((entry) =>
      attentionItems(
        model,
        entry,
        dismissals?.get(entry.record.key) ?? [],
        clock.now(),
        alarms.attempts.of(entry.record.key),
      ),
    );
    return { items: listItems(items), notChecked: [...storeNotes, ...notChecked], isLoading };
  });

  registrar.route(routes.storageForecasts, async ({ query }, request) =>
    forecasts.read(
      (await loadClusterEntries(alarms, request, query.cluster)).map(({ record }) => record.key),
    ),
  );

  if (store === null) return;

  registrar.route(routes.dismissAttention, async ({ params: { cluster }, body }, request) => {
    const { id, untilMs = clock.now() + dismissalMs } = body;
    if (untilMs <= clock.now())
      throw ReplyError.rejection(422, 'invalid_expiry', silenceMessages.expiryNotInFuture());
    if (untilMs > clock.now() + maxDismissalMs)
      throw ReplyError.rejection(422, 'invalid_expiry', silenceMessages.dismissalTooLong());
    const find = async (maxAgeSeconds: number | null) =>
      (await checkClusters(options, request, cluster, maxAgeSeconds))
        .flatMap((entry) => attentionItems(model, entry, [], clock.now()))
        .find((candidate) => candidate.id === id);
    const item = (await find(null)) ?? (await find(longestAgeSeconds));
    if (item === undefined) throw ReplyError.rejection(404, 'unknown_item', advisoryMessages.unknownItem());
    const actor = auditActorOf(request);
    const entry = await store.audit.begin({
      ...actor,
      action: 'attention_dismiss',
      cluster,
      target: id,
      details: {},
    });
    await store.dismissals.save(
      cluster,
      { id, subjects: [...item.subjects], by: actor.actor, untilMs },
      clock.now(),
    );
    await store.audit.complete(entry, { result: 'succeeded' });
    await publisher?.reload();
    return { untilMs };
  });

  registrar.route(routes.restoreAttention, async ({ params: { cluster }, body: { id } }, request) => {
    await loadClusterEntries(alarms, request, cluster);
    const dismissals = await store.dismissals.list(clock.now());
    if (!dismissals.get(cluster)?.some((dismissal) => dismissal.id === id)) return { ended: false };
    const action = { action: 'attention_dismissal_end', cluster, target: id, details: {} };
    const entry = await store.audit.begin({ ...auditActorOf(request), ...action });
    await store.dismissals.remove(cluster, id);
    await store.audit.complete(entry, { result: 'succeeded' });
    await publisher?.reload();
    return { ended: true };
  });
}
