import type { HaEvent } from '../../../src/ha/haEvent.ts';
import { runScenario } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';

/** Helpers that run HA scenarios in tests. */

/** Returns the hardware of `count` nodes, named from node1, all powered off. */
export function hardwareOf(count: number, metrics: Readonly<Record<string, unknown>> = {}): object {
  const names = Array.from({ length: count }, (_, index) => `node${index + 1}`);
  return Object.fromEntries(names.map((name) => [name, { power: 'off', network: 'off', ...metrics }]));
}

/** The first batch of most scenarios, which powers on three nodes. */
export const powerOn: readonly string[] = ['power node1 on', 'power node2 on', 'power node3 on'];

/** Runs a scenario and returns its events. The default hardware is three nodes. */
export function playEvents(fields: Readonly<Record<string, unknown>>): HaEvent[] {
  return runScenario(readScenario({ hardware_status: hardwareOf(3), manager_status: {}, ...fields }));
}

/** Runs a scenario and returns each event as text: time, source, event and field values. */
export function play(fields: Readonly<Record<string, unknown>>): string[] {
  return playEvents(fields).map(({ t, source, event, ...rest }) =>
    [t, source, event, ...Object.values(rest)].join(' '),
  );
}

/** Returns the events in a time range. */
export function between(events: readonly string[], fromSeconds: number, untilSeconds = Infinity): string[] {
  return events.filter((text) => {
    const t = Number.parseInt(text, 10);
    return t >= fromSeconds && t < untilSeconds;
  });
}
