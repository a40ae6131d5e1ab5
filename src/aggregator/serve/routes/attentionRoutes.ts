import type { FastifyRequest } from 'fastify';
import { type Attention, attentionRoutes as routes } from '../../../contract/attentionRoutes.ts';
import { describeRemedies } from '../../../domain/alarms/remedies.ts';
import { type Dismissal, dismissalMs, listItems } from '../../../domain/attention/attentionItem.ts';
import { attentionMessages } from '../../../domain/attention/attentionMessages.ts';
import { attentionFix } from '../../../domain/attention/attentionRemedies.ts';
import { findAttention } from '../../../domain/attention/findAttention.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import type { EmptyHostBackups } from '../../changes/recovery/emptyHostBackups.ts';
import type { SurvivingDiskReader } from '../../changes/recovery/survivingDiskReader.ts';
import type { UnlimitedJobReader } from '../../changes/space/unlimitedJobs.ts';
import { AttentionEvidenceReader, type EvidenceSources } from '../../collect/details/attentionEvidence.ts';
import type { StorageForecastReader } from '../../collect/details/storageForecasts.ts';
import type { Store } from '../../store/store.ts';
import { ReplyError } from '../replyError.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { auditActorOf } from './identityRoutes.ts';
import { loadClusterEntries } from './loadClusterEntries.ts';

export interface AttentionRoutesOptions extends EvidenceSources {
  readonly alarms: AlarmEngine;
  readonly forecasts: Pick<StorageForecastReader, 'read'>;
  readonly emptyHosts: Pick<EmptyHostBackups, 'read'>;
  readonly survivingDisks: Pick<SurvivingDiskReader, 'read'>;
  readonly unlimitedJobs: Pick<UnlimitedJobReader, 'read'>;
  /** Without a store, items cannot be dismissed. */
  readonly store: Pick<Store, 'dismissals' | 'audit'> | null;
}

const longestAgeSeconds = 3_600;

/** Registers the routes that list and dismiss what needs attention, and the storage forecasts. */
export function registerAttentionRoutes(registrar: RouteRegistrar, options: AttentionRoutesOptions): void {
  const { alarms, store, forecasts, clock } = options;
  const reader = new AttentionEvidenceReader(options);

  /** @param maxAgeSeconds `null` accepts what is known. */
  const check = async (request: FastifyRequest, key: string | undefined, maxAgeSeconds: number | null) => {
    const entries = await loadClusterEntries(alarms, request, key);
    const byKey = new Map(entries.map((entry) => [entry.record.key, entry]));
    const keys = [...byKey.keys()];
    const [all, jobs, recoverable, survivors] = await Promise.all([
      maxAgeSeconds === null ? reader.readKnown(keys) : reader.read(keys, maxAgeSeconds * 1000),
      Promise.all(keys.map((each) => options.unlimitedJobs.read(each))),
      Promise.all(keys.map((each) => options.emptyHosts.read(each))),
      Promise.all(keys.map((each) => options.survivingDisks.read(each))),
    ]);
    return all.flatMap((evidence) => {
      const { cluster } = evidence;
      const entry = byKey.get(cluster);
      if (entry === undefined) return [];
      const current = alarms.model.clusterEntry(entry.id) ?? entry;
      const { items, notChecked } = findAttention(
        alarms.model,
        current,
        {
          ...evidence,
          unlimitedJobs: jobs[keys.indexOf(cluster)] ?? null,
          recoverableVmids: recoverable[keys.indexOf(cluster)] ?? null,
          survivingDisks: survivors[keys.indexOf(cluster)] ?? null,
        },
        clock.now(),
      );
      return {
        cluster,
        items: items.map((item) => {
          const remedies = describeRemedies(current, attentionFix(alarms.model, current, item).buttons);
          return { ...item, cluster, ...(remedies.length > 0 && { remedies }) };
        }),
        notChecked: notChecked.map((reason) => ({ cluster, reason })),
        isLoading: evidence.isLoading,
      };
    });
  };

  registrar.route(routes.attention, async ({ query }, request): Promise<Attention> => {
    const [results, dismissals] = await Promise.all([
      check(request, query.cluster, query.maxAgeSeconds ?? (query.cached === 'true' ? null : 300)),
      store === null ? [] : store.dismissals.list(clock.now()).catch(() => null),
    ]);
    const storeNotes = results
      .slice(0, dismissals === null ? 1 : 0)
      .map(({ cluster }) => ({ cluster, reason: attentionMessages.dismissalsUnavailable() }));
    return {
      items: listItems(
        results.flatMap(({ items }) => items),
        dismissals ?? [],
        clock.now(),
      ),
      notChecked: [...storeNotes, ...results.flatMap(({ notChecked }) => notChecked)],
      isLoading: results.some(({ isLoading }) => isLoading),
    };
  });

  registrar.route(routes.storageForecasts, async ({ query }, request) =>
    forecasts.read(
      (await loadClusterEntries(alarms, request, query.cluster)).map(({ record }) => record.key),
    ),
  );

  if (store === null) return;

  registrar.route(routes.dismissAttention, async ({ params: { cluster }, body: { id } }, request) => {
    const find = async (maxAgeSeconds: number | null) =>
      (await check(request, cluster, maxAgeSeconds))[0]?.items.find((candidate) => candidate.id === id);
    const item = (await find(null)) ?? (await find(longestAgeSeconds));
    if (item === undefined) throw ReplyError.rejection(404, 'unknown_item', attentionMessages.unknownItem());
    const actor = auditActorOf(request);
    const untilMs = clock.now() + dismissalMs;
    const dismissal: Dismissal = { cluster, id, subjects: item.subjects, by: actor.actor, untilMs };
    const entry = await store.audit.begin({
      ...actor,
      action: 'attention_dismiss',
      cluster,
      target: id,
      details: {},
    });
    await store.dismissals.save(dismissal, clock.now());
    await store.audit.complete(entry, { result: 'succeeded' });
    return { untilMs };
  });

  registrar.route(routes.restoreAttention, async ({ params: { cluster }, body: { id } }, request) => {
    await loadClusterEntries(alarms, request, cluster);
    const dismissals = await store.dismissals.list(clock.now());
    if (!dismissals.some((dismissal) => dismissal.cluster === cluster && dismissal.id === id))
      return { ended: false };
    const action = { action: 'attention_dismissal_end', cluster, target: id, details: {} };
    const entry = await store.audit.begin({ ...auditActorOf(request), ...action });
    await store.dismissals.remove(cluster, id);
    await store.audit.complete(entry, { result: 'succeeded' });
    return { ended: true };
  });
}
