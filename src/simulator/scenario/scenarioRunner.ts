import { WorldCommandError } from '../world/behaviour.ts';
import type { ClusterWorld } from '../world/model.ts';
import type { World } from '../world/world.ts';
import type { ScenarioId, Wait } from './scenario.ts';
import { scenarioMessages } from './scenarioMessages.ts';
import { scenarios } from './scenarios.ts';

/** The state of the current or most recent scenario. */
export interface ScenarioState {
  readonly id: ScenarioId;
  readonly cluster: string;
  /** The progress messages so far, newest last. */
  readonly said: readonly { readonly atMs: number; readonly text: string }[];
  readonly isOver: boolean;
}

interface Playing {
  readonly id: ScenarioId;
  readonly cluster: string;
  readonly course: Generator<Wait, void, void>;
  readonly said: { atMs: number; text: string }[];
  wait: Wait | null;
  waitSinceMs: number;
  isOver: boolean;
}

/** Runs one scenario at a time, in step with the simulation. */
export class ScenarioRunner {
  readonly #world: World;
  #playing: Playing | null = null;
  #isStepping = false;

  constructor(world: World) {
    this.#world = world;
  }

  get state(): ScenarioState | null {
    if (this.#playing === null) return null;
    const { id, cluster, said, isOver } = this.#playing;
    return { id, cluster, said, isOver };
  }

  /**
   * Starts a scenario on the named cluster, or on the first suitable one.
   *
   * @throws WorldCommandError if another scenario is running or no cluster is suitable
   */
  start(id: ScenarioId, clusterName?: string): void {
    if (this.#playing?.isOver === false)
      throw new WorldCommandError(scenarioMessages.alreadyRunning({ id: this.#playing.id }));
    const scenario = scenarios.find((known) => known.id === id);
    if (scenario === undefined) throw new WorldCommandError(scenarioMessages.unknownScenario({ id }));
    const cluster = this.#clusters(clusterName).find((known) => scenario.fits(known));
    if (cluster === undefined)
      throw new WorldCommandError(
        clusterName === undefined
          ? scenarioMessages.noSuitableCluster({ id })
          : scenarioMessages.unsuitableCluster({ cluster: clusterName, id }),
      );
    const said: Playing['said'] = [];
    const course = scenario.play({
      cluster,
      say: (text) => void said.push({ atMs: this.#world.nowMs, text }),
      do: (act) => this.#world.command(cluster.name, act),
    });
    this.#playing = {
      id,
      cluster: cluster.name,
      course,
      said,
      wait: null,
      waitSinceMs: this.#world.nowMs,
      isOver: false,
    };
    this.step();
  }

  /** Stops the running scenario, which undoes its changes. */
  stop(): void {
    const playing = this.#playing;
    if (playing === null || playing.isOver) return;
    playing.isOver = true;
    this.#isStepping = true;
    try {
      playing.course.return();
    } finally {
      this.#isStepping = false;
    }
  }

  /** Advances the scenario to the current simulated time. */
  step(): void {
    const playing = this.#playing;
    // A scenario's actions trigger the change listener, which calls this method again.
    if (playing === null || playing.isOver || this.#isStepping) return;
    this.#isStepping = true;
    try {
      while (!playing.isOver && this.#isDone(playing)) {
        const next = playing.course.next();
        playing.isOver = next.done === true;
        playing.wait = next.done === true ? null : next.value;
        playing.waitSinceMs = this.#world.nowMs;
      }
    } finally {
      this.#isStepping = false;
    }
  }

  #isDone({ wait, waitSinceMs }: Playing): boolean {
    if (wait === null) return true;
    const passedS = ((this.#world.nowMs - waitSinceMs) / 1000) * this.#world.speed;
    return wait.kind === 'time' ? passedS >= wait.seconds : wait.isSo() || passedS >= wait.timeoutSeconds;
  }

  /** Larger clusters come first, because they show more. */
  #clusters(name: string | undefined): ClusterWorld[] {
    return [...this.#world.clusters.values()]
      .map(({ world }) => world)
      .filter((world) => name === undefined || world.name === name)
      .sort((a, b) => b.nodes.size - a.nodes.size);
  }
}
