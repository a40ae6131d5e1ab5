import { WorldCommandError } from '../world/behavior.ts';
import type { SimCluster } from '../world/model.ts';
import type { World } from '../world/world.ts';
import type { ScenarioId, WaitCondition } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';
import { scenarios } from './scenarios.ts';

/** Runs one demo scenario at a time, in step with the simulation. */

/** The state of the current or most recent scenario. */
export interface ScenarioState {
  readonly id: ScenarioId;
  readonly cluster: string;
  /** The progress messages so far, newest last. */
  readonly messages: readonly { readonly atMs: number; readonly text: string }[];
  /** Whether the scenario has finished or was stopped. */
  readonly isFinished: boolean;
}

interface ActiveScenario {
  readonly id: ScenarioId;
  readonly cluster: string;
  readonly steps: Generator<WaitCondition, void, void>;
  readonly messages: { atMs: number; text: string }[];
  wait: WaitCondition | null;
  waitSinceMs: number;
  isFinished: boolean;
}

/** Runs one scenario at a time, in step with the simulation. */
export class ScenarioRunner {
  readonly #world: World;
  #active: ActiveScenario | null = null;
  #isStepping = false;

  constructor(world: World) {
    this.#world = world;
  }

  get state(): ScenarioState | null {
    if (this.#active === null) return null;
    const { id, cluster, messages, isFinished } = this.#active;
    return { id, cluster, messages, isFinished };
  }

  /**
   * Starts a scenario on the named cluster, or on the first suitable one.
   *
   * @throws WorldCommandError if another scenario is running or no cluster is suitable
   */
  start(id: ScenarioId, clusterName?: string): void {
    if (this.#active?.isFinished === false)
      throw new WorldCommandError(scenarioMessages.alreadyRunning({ id: this.#active.id }));
    const scenario = scenarios.find((candidate) => candidate.id === id);
    if (scenario === undefined) throw new WorldCommandError(scenarioMessages.unknownScenario({ id }));
    const cluster = this.#candidateClusters(clusterName).find((candidate) =>
      scenario.isApplicable(candidate),
    );
    if (cluster === undefined)
      throw new WorldCommandError(
        clusterName === undefined
          ? scenarioMessages.noSuitableCluster({ id })
          : scenarioMessages.unsuitableCluster({ cluster: clusterName, id }),
      );
    const messages: ActiveScenario['messages'] = [];
    const steps = scenario.run({
      cluster,
      report: (text) => void messages.push({ atMs: this.#world.nowMs, text }),
      runCommand: (action) => this.#world.command(cluster.name, action),
    });
    this.#active = {
      id,
      cluster: cluster.name,
      steps,
      messages,
      wait: null,
      waitSinceMs: this.#world.nowMs,
      isFinished: false,
    };
    this.step();
  }

  /** Stops the running scenario, which undoes its changes. */
  stop(): void {
    const active = this.#active;
    if (active === null || active.isFinished) return;
    active.isFinished = true;
    this.#isStepping = true;
    try {
      active.steps.return();
    } finally {
      this.#isStepping = false;
    }
  }

  /** Advances the scenario to the current simulated time. */
  step(): void {
    const active = this.#active;
    // A scenario's actions trigger the change listener, which calls this method again.
    if (active === null || active.isFinished || this.#isStepping) return;
    this.#isStepping = true;
    try {
      while (!active.isFinished && this.#isWaitOver(active)) {
        const next = active.steps.next();
        active.isFinished = next.done === true;
        active.wait = next.done === true ? null : next.value;
        active.waitSinceMs = this.#world.nowMs;
      }
    } finally {
      this.#isStepping = false;
    }
  }

  #isWaitOver({ wait, waitSinceMs }: ActiveScenario): boolean {
    if (wait === null) return true;
    const elapsedSeconds = ((this.#world.nowMs - waitSinceMs) / 1000) * this.#world.speed;
    return wait.kind === 'time'
      ? elapsedSeconds >= wait.seconds
      : wait.condition() || elapsedSeconds >= wait.timeoutSeconds;
  }

  /** Returns the named cluster, or all clusters. Larger ones come first, because they demonstrate a scenario better. */
  #candidateClusters(name: string | undefined): SimCluster[] {
    return [...this.#world.clusters.values()]
      .map(({ world }) => world)
      .filter((world) => name === undefined || world.name === name)
      .sort((a, b) => b.nodes.size - a.nodes.size);
  }
}
