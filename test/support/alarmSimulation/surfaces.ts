import { CollectorSource } from '../../../src/aggregator/alarms/engine/collectorSource.ts';
import { clusterMetrics, type ScrapedCluster } from '../../../src/aggregator/serve/metrics/clusterMetrics.ts';
import { DisposableStore } from '../../../src/base/lifecycle.ts';
import type { GuestState } from '../../../src/contract/model/fleetQueries.ts';
import { type EffectiveState, effectiveStates } from '../../../src/contract/model/guests/effectiveState.ts';
import type { Tone } from '../../../src/contract/stateView.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { queryGuests } from '../../../src/domain/queries/guestQueries.ts';
import { parseQuery } from '../../../src/domain/queries/searchTerms.ts';
import { clusterStats } from '../../../src/domain/summary/clusterStats.ts';
import { guestStatusPart } from '../../../src/ui/guest/guestStatusPart.ts';
import { GuestDetails } from '../../../src/ui/guestTable/guestDetails.ts';
import { GuestIndex } from '../../../src/ui/guestTable/guestIndex.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import { searchFleet } from '../searchFleet.ts';
import type { WatchedCluster } from './watchedCluster.ts';

/** The tones that contradict an effective state. */
const contradictions: Partial<Record<EffectiveState, readonly Tone[]>> = {
  running: ['off'],
  frozen: ['ok', 'neutral', 'off'],
  down: ['ok', 'neutral', 'off', 'unknown'],
  unknown: ['ok'],
  stopped: ['ok'],
};

/** Returns the guests of a watched cluster as the query route lists them. */
export function servedGuests(
  { engine, clock }: Pick<WatchedCluster, 'engine' | 'clock'>,
  query = '',
): GuestState[] {
  return queryGuests(
    engine.model,
    engine.entries(),
    { terms: parseQuery(query), offset: 0, limit: 1_000 },
    clock.now(),
  ).guests;
}

/** Opens an editor's views on a model of their own, which gets the aggregator's records and alarms as a client does. */
export function openSurfaces(cluster: WatchedCluster) {
  const { clock, engine, collector } = cluster;
  const disposables = new DisposableStore();
  const source = disposables.add(new CollectorSource(collector, clock));
  const model = disposables.add(new FleetModel(clock));
  source.start();
  model.setConnections([{ id: 'editor', name: 'team', kind: 'aggregator', tls: null, connection: source }]);
  disposables.add(engine.onDidUpdate((update) => source.store.setAlarms(update.cluster, update)));
  const tree = disposables.add(createFleetTree(model, clock));
  const table = new GuestIndex(model, {}, new GuestDetails({ model, clock }, () => undefined));
  disposables.add(model.onDidChange((change) => table.invalidate(change)));

  /** Describes every difference between the query route and another surface. */
  function disagreements(): string[] {
    model.flushChanges();
    const nowMs = clock.now();
    const [entry] = model.clusters();
    const context = entry && model.context(entry.id);
    if (entry === undefined || context === undefined) return [];
    table.syncClusters();
    table.rebuild(Number.POSITIVE_INFINITY, nowMs);
    const served = servedGuests(cluster);
    const { guests, downCount, frozenCount } = clusterStats(model, entry, context);
    const overview: Partial<Record<EffectiveState, number | null>> = {
      ...guests,
      down: downCount,
      frozen: frozenCount,
    };
    const scraped = {
      id: cluster.clusterId,
      model: engine.model,
      cluster: entry.record,
      context,
    } as ScrapedCluster;
    const samples = clusterMetrics.find(({ name }) => name === 'proxbox_guest_states')?.samples(scraped);
    const found: string[] = [];
    for (const state of effectiveStates) {
      const expected = served.filter((guest) => guest.state === state);
      const { hits } = searchFleet(model, `is:${state}`, nowMs);
      const counts = {
        search: hits.length,
        table: table.filter.count(parseQuery(`is:${state}`)),
        overview: overview[state],
        metrics: samples?.find(([labels]) => labels.state === state)?.[1],
      };
      for (const [surface, count] of Object.entries(counts))
        if ((count ?? expected.length) !== expected.length)
          found.push(`${surface} counts ${count} ${state}, not ${expected.length}`);
      for (const { vmid } of expected) {
        const id = model.guestId(entry.id, vmid);
        const page = guestStatusPart({
          model,
          entry,
          context,
          guest: model.guest(id) ?? null,
          detail: null,
          result: { state: 'loading' },
          nowMs,
        } as never);
        const tones = {
          page: page.state.tone,
          tree: tree.row(tree.rowOf(id))?.tone,
          search: hits.find((hit) => hit.id === id)?.state?.tone,
        };
        for (const [surface, tone] of Object.entries(tones))
          if (tone === undefined || contradictions[state]?.includes(tone))
            found.push(`${surface} shows the ${state} guest ${vmid} as ${tone}`);
        const isNamed = cluster.alarms().some((alarm) => alarm.guests.some((guest) => guest.vmid === vmid));
        if ((state === 'down' || state === 'frozen') && !isNamed)
          found.push(`no alarm names the ${state} guest ${vmid}`);
      }
    }
    return found;
  }
  return { disagreements, dispose: () => disposables.dispose() };
}
