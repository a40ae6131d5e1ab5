import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { runScenario } from '../../support/haSimulation/clusterSim.ts';
import { readScenario } from '../../support/haSimulation/scenario.ts';
import { itWith, referenceData } from '../../support/referenceData.ts';

/** Recorded scenarios. The folder is outside the repository and may be missing. */
const folder = referenceData('pve-ha/scenarios/');

type Json = Readonly<Record<string, unknown>>;

/** A change to a scenario with a known effect on its events. */
interface Variation {
  readonly change: (scenario: Json) => Json;
  /** Transforms the original events to the expected ones. By default they are unchanged. */
  readonly outcome?: (events: readonly Json[]) => readonly Json[];
  /** Events to exclude from the comparison. */
  readonly isIgnored?: (event: Json) => boolean;
  /** Whether the variation applies to this scenario. */
  readonly applies?: (scenario: Json) => boolean;
}

function replaceText<T>(value: T, pattern: RegExp, by: string): T {
  return JSON.parse(JSON.stringify(value).replace(pattern, by));
}

function renaming(pattern: RegExp, by: string): Variation {
  return {
    change: (scenario) => replaceText(scenario, pattern, by),
    outcome: (events) => replaceText(events, pattern, by),
  };
}

function reversed(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(
    Object.entries(value)
      .reverse()
      .map(([name, inner]) => [name, reversed(inner)]),
  );
}

function withTexts(value: unknown): unknown {
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(withTexts);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withTexts(inner)]));
}

function batchesOf(scenario: Json): readonly (readonly string[])[] {
  return scenario.cmdlist as string[][];
}

const idleCommands = ['delay 0', 'skip-round crm 0', 'skip-round lrm 0'];

/** Adds no-op commands to each non-empty batch. The batch's own delay comes after them. */
function withIdleCommands(scenario: Json): Json {
  const batches = batchesOf(scenario).map((batch) =>
    batch.length === 0 ? batch : [...idleCommands, ...batch],
  );
  return { ...scenario, cmdlist: batches };
}

function isIdleCommand({ event, command }: Json): boolean {
  return event === 'execute' && idleCommands.includes(String(command));
}

/** Inserts 100 idle seconds after the first batch. */
function withPause(scenario: Json): Json {
  const [first = [], ...others] = batchesOf(scenario);
  return { ...scenario, cmdlist: [first, [], ...others] };
}

function afterPause(events: readonly Json[]): Json[] {
  return events.map((event) => (Number(event.t) < 120 ? event : { ...event, t: Number(event.t) + 100 }));
}

/** Returns whether the cluster is stable before the second batch, with no expiring lock and no round counter. */
function isStable(scenario: Json): boolean {
  const events = scenario.expect as Json[];
  return (
    batchesOf(scenario).length > 1 &&
    !events.some(({ t, event }) => Number(t) < 120 && (Number(t) > 60 || event === 'fence-done')) &&
    !events.some(
      ({ from, to }) => (from === 'active' || from === 'master') && String(to).startsWith('wait_'),
    ) &&
    scenario.groups === undefined &&
    !JSON.stringify(scenario.datacenter ?? {}).includes('ha-auto-rebalance')
  );
}

/** Adds one service that HA ignores. */
function withIgnored(scenario: Json): Json {
  const more = (part: string, entry: Json): Json =>
    scenario[part] === undefined ? {} : { [part]: { ...(scenario[part] as Json), 'vm:99999': entry } };
  return {
    ...scenario,
    ...more('service_config', { node: 'node1', state: 'ignored' }),
    ...more('static_service_stats', { maxcpu: 1, maxmem: 1 }),
    ...more('dynamic_service_stats', { cpu: 1, mem: 1 }),
  };
}

const keep = (events: readonly Json[]): readonly Json[] => events;
const never = (): boolean => false;
const always = (): boolean => true;

const variations: Readonly<Record<string, Variation>> = {
  'with renamed nodes in the same order': {
    ...renaming(/node(?=\d)/g, 'pve-'),
    // Failing dummies may name the node on which they fail by its number.
    applies: (scenario) => !/"fa:\d{5}[1-9]/.test(JSON.stringify(scenario.service_config)),
  },
  'with renumbered guests in the same order': renaming(/(vm|ct):(?=\d)/g, '$1:7'),
  'with the file contents reordered': {
    change: (scenario) => ({
      ...(reversed(scenario) as Json),
      ...(Array.isArray(scenario.rules) ? { rules: [...scenario.rules].reverse() } : {}),
      ...(Array.isArray(scenario.groups) ? { groups: [...scenario.groups].reverse() } : {}),
    }),
  },
  'with numbers written as strings': { change: (scenario) => withTexts(scenario) as Json },
  'with commands that change nothing': {
    change: withIdleCommands,
    outcome: (events) => events.filter((event) => !isIdleCommand(event)),
    isIgnored: isIdleCommand,
  },
  'with a pause before the second batch': { change: withPause, outcome: afterPause, applies: isStable },
  'with one more service that is ignored': {
    change: withIgnored,
    // Without any service the daemons go idle, but an ignored one keeps them active.
    applies: (scenario) =>
      Object.keys((scenario.service_config ?? {}) as Json).length > 0 &&
      !batchesOf(scenario)
        .flat()
        .some((command) => command.endsWith(' delete')),
  },
};

describe('variations of recorded scenarios', () => {
  for (const [name, { change, outcome = keep, isIgnored = never, applies = always }] of Object.entries(
    variations,
  ))
    itWith(folder)(`give the same result ${name}`, () => {
      const files = readdirSync(folder).filter((file) => file.endsWith('.json'));
      let compared = 0;
      for (const file of files) {
        const scenario = JSON.parse(readFileSync(new URL(file, folder), 'utf8')) as Json;
        if (!applies(scenario)) continue;
        compared += 1;
        const played = runScenario(readScenario(change(scenario))).filter((event) => !isIgnored(event));
        assert.deepEqual(played, outcome(scenario.expect as Json[]), file);
      }
      assert.ok(compared * 2 > files.length, `${compared} of ${files.length} scenarios were compared`);
    });
});
