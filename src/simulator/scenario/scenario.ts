import type { WorldBehavior } from '../world/behavior.ts';
import type { SimCluster } from '../world/model.ts';

/** Types and helpers for writing demo scenarios. */

/** A condition that a scenario waits for. Times are in simulated seconds. */
export type WaitCondition =
  | { readonly kind: 'time'; readonly seconds: number }
  | {
      readonly kind: 'until';
      /** Checked in every simulation step. */
      readonly condition: () => boolean;
      /** The scenario continues after this time even if the condition is false. */
      readonly timeoutSeconds: number;
    };

/** The context in which a scenario acts on a cluster and reports its progress. */
export interface ScenarioContext {
  readonly cluster: SimCluster;
  /** Reports the current step to the user. */
  report(text: string): void;
  runCommand(action: (behavior: WorldBehavior, nowMs: number) => void): void;
}

/** A scripted incident that can be run on a simulated cluster. */
export interface Scenario {
  readonly id: ScenarioId;
  readonly title: string;
  readonly description: string;
  /** Whether the cluster has what the scenario needs. */
  isApplicable(cluster: SimCluster): boolean;
  /** The scenario's steps. It undoes its changes in `finally`, so it can be stopped at any point. */
  run(context: ScenarioContext): Generator<WaitCondition, void, void>;
}

export const scenarioIds = [
  'node-failure',
  'split',
  'rolling-reboot',
  'rule-conflict',
  'group-migration',
  'backup-failure',
  'replication-failure',
  'disk-failure',
  'out-of-memory',
  'ceph-osd-failure',
  'ceph-monitor-failure',
] as const;
export type ScenarioId = (typeof scenarioIds)[number];

/** Waits for a number of seconds. */
export function seconds(count: number): WaitCondition {
  return { kind: 'time', seconds: count };
}

/** Waits for a condition, with a timeout. */
export function until(condition: () => boolean, timeoutSeconds: number): WaitCondition {
  return { kind: 'until', condition, timeoutSeconds };
}

/** Returns the nodes that are running HA resources, busiest first. */
export function busyNodes({ nodes, store }: SimCluster): string[] {
  const counts = new Map([...nodes.keys()].map((name) => [name, 0]));
  for (const { node, state } of Object.values(store.managerStatus?.service_status ?? {}))
    if (node !== undefined && state === 'started') counts.set(node, (counts.get(node) ?? 0) + 1);
  return [...counts]
    .filter(([, count]) => count > 0)
    .sort(([, a], [, b]) => b - a)
    .map(([name]) => name);
}

/** Whether the HA manager sees every node online and no resource is in transition. */
export function isSettled({ nodes, store, quorate }: SimCluster): boolean {
  const manager = store.managerStatus;
  if (manager === null || !quorate) return false;
  if ([...nodes.keys()].some((name) => manager.node_status[name] !== 'online')) return false;
  return Object.values(manager.service_status).every(({ state }) =>
    ['started', 'stopped', 'error'].includes(state),
  );
}
