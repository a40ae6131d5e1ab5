import type { HaEvent } from '../../../src/ha/haEvent.ts';
import { runScenario } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';

/** Hardware of so many nodes, node1 and on, all switched off. */
export function hardwareOf(count: number, figures: Readonly<Record<string, unknown>> = {}): object {
  const names = Array.from({ length: count }, (_, index) => `node${index + 1}`);
  return Object.fromEntries(names.map((name) => [name, { power: 'off', network: 'off', ...figures }]));
}

/** The first batch of most scenarios: three nodes are switched on. */
export const switchOn: readonly string[] = ['power node1 on', 'power node2 on', 'power node3 on'];

/** Events of a cluster, of three nodes unless other hardware is given. */
export function playEvents(fields: Readonly<Record<string, unknown>>): HaEvent[] {
  return runScenario(readScenario({ hardware_status: hardwareOf(3), manager_status: {}, ...fields }));
}

/** The same as short texts: second, source, event and the values of its fields. */
export function play(fields: Readonly<Record<string, unknown>>): string[] {
  return playEvents(fields).map(({ t, source, event, ...rest }) =>
    [t, source, event, ...Object.values(rest)].join(' '),
  );
}

/** What happens from a second on, up to another. */
export function between(events: readonly string[], fromS: number, untilS = Infinity): string[] {
  return events.filter((text) => {
    const t = Number.parseInt(text, 10);
    return t >= fromS && t < untilS;
  });
}
