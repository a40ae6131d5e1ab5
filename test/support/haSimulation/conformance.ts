import type { HaEvent } from '../../../src/ha/haEvent.ts';
import { runScenario } from './clusterSim.ts';
import type { Scenario } from './scenario.ts';

/** The result of comparing a run with the expected events of its scenario. */
export interface Conformance {
  /** Whether the service state changes match, including their times and all fields. */
  readonly isLevel1: boolean;
  /** Whether all events match, in order. */
  readonly isLevel2: boolean;
  /** The first difference with its time, as text; `null` when there is none. */
  readonly difference: string | null;
}

/** Runs a scenario and compares the events. A scenario without expected events never matches. */
export function compareRun(scenario: Scenario): Conformance {
  const { expect: expected } = scenario;
  if (expected === null)
    return { isLevel1: false, isLevel2: false, difference: 'no list of expected events' };
  const events = runScenario(scenario);
  const states = (list: readonly HaEvent[]): HaEvent[] =>
    list.filter(({ event }) => event === 'service-state');
  const difference = firstDifference(events, expected);
  return {
    isLevel1: firstDifference(states(events), states(expected)) === null,
    isLevel2: difference === null,
    difference,
  };
}

function firstDifference(events: readonly HaEvent[], expected: readonly HaEvent[]): string | null {
  for (let index = 0; index < Math.max(events.length, expected.length); index += 1) {
    const actualEvent = textOf(events[index]);
    const expectedEvent = textOf(expected[index]);
    if (actualEvent !== expectedEvent)
      return `at ${expected[index]?.t ?? events[index]?.t} (event ${index + 1}): expected ${expectedEvent}, got ${actualEvent}`;
  }
  return null;
}

/** Serializes an event with sorted fields, so that their order in a file does not matter. */
function textOf(event: HaEvent | undefined): string {
  if (event === undefined) return 'nothing';
  return JSON.stringify(Object.fromEntries(Object.entries(event).sort(([a], [b]) => (a < b ? -1 : 1))));
}
