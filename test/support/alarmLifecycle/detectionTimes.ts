import { perform, type Scenario } from './scenario.ts';
import { Site } from './site.ts';

/** Measures how soon an aggregator that nobody asks reports a scenario's fault, and its recovery. */

/** The default poll interval. */
export const roundMs = 5_000;
/** Long enough for the first background reads to end, so that the fault meets a quiet aggregator. */
const healthyMs = 4 * 60_000 + 1_000;
/** Covers the longest settle time, and the hourly background reads. */
const maxWaitMs = 65 * 60_000;
const pauseMs = 60_000;

/** Seconds since the fault began. An event is a message (`started`, `resolved`) or a change of the alarms (`raised`, `cleared`), with its kind. */
export type DetectionTimes = Record<string, number>;

const recoveryEvent = 'recovery';

/** A site on which every timer fires on time, no interval varies, and nothing is refreshed. */
class UnattendedSite extends Site {
  override createRandom = () => () => 0.5;

  override run(durationMs: number): Promise<void> {
    return this.clock.advance(durationMs);
  }

  override refresh(): Promise<void> {
    return this.run(2 * roundMs);
  }
}

/**
 * Returns when each event first happened.
 *
 * @param earlier the result of an earlier version. The recovery then begins at the same time as it did there.
 */
export async function measureDetection(
  kind: string,
  scenario: Scenario,
  earlier?: DetectionTimes,
): Promise<DetectionTimes> {
  const site = new UnattendedSite(scenario.site);
  site.config.pollIntervalMs = roundMs;
  const times: DetectionTimes = {};
  let faultMs: number | null = null;
  const elapsedSeconds = (): number => (site.clock.monotonicMs() - (faultMs ?? 0)) / 1000;
  const note = (event: string): void => {
    if (faultMs !== null) times[event] ??= elapsedSeconds();
  };
  const runUntil = async (isDone: () => boolean): Promise<void> => {
    for (let waitedMs = 0; !isDone() && waitedMs < maxWaitMs; waitedMs += roundMs) await site.run(roundMs);
  };
  site.onDidReceive = (events) => {
    for (const { change, incident } of events) note(`${change} ${incident.alarm.kind}`);
  };
  site.onDidStart = () =>
    site.aggregator.alarms.onDidChange(() => {
      const isRaised = site.aggregator.alarms.withAdvisories.all().some((alarm) => alarm.kind === kind);
      if (isRaised) note(`raised ${kind}`);
      else if (recoveryEvent in times) note(`cleared ${kind}`);
    });
  const [start, end] = scenario.silent === undefined ? ['started', 'resolved'] : ['raised', 'cleared'];
  try {
    await perform(site, scenario.prepare ?? []);
    await site.start();
    await site.run(healthyMs);
    faultMs = site.clock.monotonicMs();
    await perform(site, scenario.fault);
    if (earlier === undefined) {
      await runUntil(() => `${start} ${kind}` in times);
      if (!(`${start} ${kind}` in times)) return times;
      await site.run(pauseMs);
    } else await site.run(1000 * ((earlier[recoveryEvent] ?? lastOf(earlier)) - elapsedSeconds()));
    if (earlier === undefined || recoveryEvent in earlier) {
      note(recoveryEvent);
      await perform(site, scenario.recovery);
    }
    if (earlier === undefined) await runUntil(() => `${end} ${kind}` in times);
    else await site.run(Math.max(0, 1000 * (lastOf(earlier) - elapsedSeconds())) + roundMs);
    return times;
  } finally {
    await site.dispose();
  }
}

function lastOf(times: DetectionTimes): number {
  return Math.max(0, ...Object.values(times));
}
