import { minuteMs } from '../../src/base/units.ts';
import { compareEditors } from './compare/editorWindows.ts';
import { findExporter } from './compare/exporter.ts';
import { buildReleases } from './compare/releaseBuilds.ts';
import { isSelected, type Site, selectedSites } from './compare/sites.ts';
import { type Trace, watchTogether } from './compare/watchTogether.ts';
import { type Figure, median } from './figure.ts';
import { buildAggregator } from './size/fleet.ts';

const defaultPollIntervalMs = 5_000;

/** The part of a run that is evaluated, in minutes since each program started. */
type Window = readonly [from: number, to: number];

/**
 * Compares this build with earlier releases, the floor and the exporter, all running at once. The first reads of 1,000
 * guests take up to half an hour, so only the end of the default duration is a steady state. The goals apply to the end.
 */
export async function compareReleases(): Promise<Figure[]> {
  const builds = [{ version: 'this build', command: buildAggregator() }, ...buildReleases()];
  const sites = selectedSites();
  const exporter = sites.some(({ peers }) => peers.includes('the exporter')) ? findExporter() : null;
  const minutes = Number(process.env.BENCH_MINUTES ?? 35);
  const windowMinutes = Math.min(5, minutes / 2);
  const watch = async (site: Site): Promise<Figure[]> => {
    const simulator = await site.start();
    const traces = await watchTogether(simulator, builds, minutes * minuteMs, {
      hasFloor: site.peers.includes('the floor'),
      exporter: site.peers.includes('the exporter') ? exporter : null,
    }).finally(() => simulator.close());
    return [
      ...compare({ title: site.title, goals: {} }, traces, [0, windowMinutes]),
      ...compare(site, traces, [minutes - windowMinutes, minutes]),
    ];
  };
  const figures = await Promise.all([
    ...sites.filter(({ runsAlone }) => !runsAlone).map(watch),
    isSelected('editor') ? compareEditors(builds, minutes, windowMinutes) : [],
  ]);
  for (const site of sites) if (site.runsAlone) figures.push(await watch(site));
  return figures.flat();
}

function compare(
  { title, goals, maxMeanAge }: Pick<Site, 'title' | 'goals' | 'maxMeanAge'>,
  traces: readonly Trace[],
  window: Window,
): Figure[] {
  const [own = [], ...others] = traces.map((trace) => costOf(trace, window));
  return own.flatMap((figure, position) => [
    {
      ...figure,
      name: `${title}, minutes ${window.join(' to ')}: ${figure.name}`,
      ...(figure.unit === 'polls' && maxMeanAge !== undefined && { goal: maxMeanAge }),
    },
    ...others.flatMap((cost, index) => {
      const name = traces[index + 1]?.name ?? '';
      const value = figure.value / (cost[position]?.value ?? Number.NaN);
      const goal = goals[figure.name]?.[name];
      // The floor and the exporter have no store.
      if (!Number.isFinite(value) && goal === undefined) return [];
      return { name: `  relative to ${name}`, value, unit: '×', ...(goal !== undefined && { goal }) };
    }),
  ]);
}

function costOf({ name, usages, requestTimesMs, roundTimesMs }: Trace, [from, to]: Window): Figure[] {
  const startMs = usages[0]?.atMs ?? 0;
  const samples = usages.filter(
    ({ atMs }) => atMs >= startMs + from * minuteMs && atMs <= startMs + to * minuteMs,
  );
  const [first] = samples;
  const last = samples.at(-1);
  if (first === undefined || last === undefined) throw new Error(`${name} has stopped reporting its usage.`);
  const minutes = (last.atMs - first.atMs) / minuteMs;
  const requests = requestTimesMs.filter((atMs) => atMs > first.atMs && atMs <= last.atMs);
  const writtenKiB = ((last.writtenBytes ?? 0) - (first.writtenBytes ?? 0)) / 1_024;
  const ageMs = meanAgeMs(roundTimesMs, first.atMs, last.atMs);
  return [
    { name: 'CPU', value: (last.cpuMs - first.cpuMs) / 1_000 / minutes, unit: 's/min' },
    { name: 'memory', value: median(samples.map(({ memoryMiB }) => memoryMiB)), unit: 'MiB' },
    { name: 'requests', value: requests.length / minutes, unit: '/min' },
    { name: 'written to the store', value: writtenKiB / minutes, unit: 'KiB/min' },
    { name: 'mean age of the data', value: ageMs / defaultPollIntervalMs, unit: 'polls' },
  ];
}

/**
 * Averages the time since each cluster was last asked for its guests. Asking the aggregator would add to its load, and
 * would make it poll.
 */
function meanAgeMs(roundTimesMs: Trace['roundTimesMs'], fromMs: number, toMs: number): number {
  const ages: number[] = [];
  for (const times of roundTimesMs)
    for (let atMs = fromMs; atMs < toMs; atMs += 250)
      ages.push(atMs - (times.findLast((roundMs) => roundMs <= atMs) ?? fromMs));
  return ages.reduce((sum, age) => sum + age, 0) / ages.length;
}
