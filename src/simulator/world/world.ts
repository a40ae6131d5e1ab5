import type { Clock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { ConsoleTickets } from '../consoles/consoleTickets.ts';
import { TaskFaults } from '../faults/taskFault.ts';
import type { Params } from '../parameters.ts';
import type { WorldBehavior } from './behavior.ts';
import { buildCluster, type ClusterSpec } from './clusterSpec.ts';
import { ClusterView } from './clusterView.ts';
import { createLiveBehavior } from './liveBehavior.ts';
import type { SimCluster } from './model.ts';
import { createRandom, type Random } from './random.ts';
import { Workers } from './workers.ts';

/** Holds all simulated clusters, and advances them with a clock. */

/** A write call as it arrived, before any check. */
export interface ReceivedWrite {
  readonly method: string;
  /** Path below `/api2/json`, with `{name}` for its parameters. */
  readonly template: string;
  readonly pathParameters: Params;
  readonly params: Params;
}

/** A simulated cluster with its behavior and its running tasks. */
export interface LiveCluster {
  readonly world: SimCluster;
  readonly behavior: WorldBehavior;
  /** Tasks that writes started. */
  readonly workers: Workers;
  readonly consoles: ConsoleTickets;
  /** Emits every call to a write route. */
  readonly writes: Emitter<ReceivedWrite>;
  /** Shuffles lists whose order Proxmox does not define. */
  readonly random: Random;
}

export interface WorldOptions {
  readonly specs: readonly ClusterSpec[];
  readonly clock: Clock;
  readonly seed: number;
  /** The speed factor, by which every simulated delay is divided. */
  readonly speed: number;
  /** Disables spontaneous migrations. */
  readonly noActivity: boolean;
}

/** If a simulation step is overdue by this long, the next request runs it. */
const maxStepDelayMs = 250;

/** All clusters of a simulation, advanced by a clock. */
export class World implements Disposable {
  readonly clusters: ReadonlyMap<string, LiveCluster>;
  /** The ratio of simulated time to wall-clock time. */
  readonly speed: number;
  readonly #clock: Clock;
  readonly #stepMs: number;
  #timer: Disposable | null = null;
  #lastStepAtMs: number;
  /** Called after every step and every command. */
  onDidChange: (() => void) | null = null;

  constructor({ specs, clock, seed, speed, noActivity }: WorldOptions) {
    this.#clock = clock;
    this.speed = speed;
    const nowMs = clock.now();
    const random = createRandom(seed);
    const clusters = new Map<string, LiveCluster>();
    for (const [position, spec] of specs.entries()) {
      const clusterRandom = random.fork(spec.name);
      const world = buildCluster({ ...spec, position }, clusterRandom.fork('build'), nowMs, speed);
      const faults = new TaskFaults();
      const behavior = createLiveBehavior({
        cluster: world,
        faults,
        random: clusterRandom.fork('behaviour'),
        spontaneousMoves: !noActivity,
        speed,
        nowMs,
      });
      clusters.set(spec.name, {
        world,
        behavior,
        workers: new Workers(world, faults, (vmid) => behavior.isBusy(vmid)),
        consoles: new ConsoleTickets(world.tasks),
        writes: new Emitter(),
        random: clusterRandom.fork('order'),
      });
    }
    this.clusters = clusters;
    this.#stepMs = [...clusters.values()][0]?.world.timings.stepMs ?? 1000;
    this.#lastStepAtMs = nowMs;
    this.#schedule();
  }

  get nowMs(): number {
    return this.#clock.now();
  }

  cluster(name: string): LiveCluster {
    const cluster = this.clusters.get(name);
    if (cluster === undefined) throw new Error(`There is no cluster '${name}' in this simulation.`);
    return cluster;
  }

  /** The cluster as one of its nodes sees it now. */
  view(name: string, node: string): ClusterView {
    const { world } = this.cluster(name);
    const simNode = world.nodes.get(node);
    if (simNode === undefined) throw new Error(`There is no node '${node}' in ${name}.`);
    // If the step timer is overdue, run the step now. Otherwise every daemon would look stale to this request.
    if (this.#timer !== null && this.nowMs - this.#lastStepAtMs > this.#stepMs + maxStepDelayMs) this.#step();
    return new ClusterView(world, simNode, this.#clock.now());
  }

  /** Runs a command on one cluster and notifies the listener. */
  command(name: string, run: (behavior: WorldBehavior, nowMs: number) => void): void {
    run(this.cluster(name).behavior, this.#clock.now());
    this.onDidChange?.();
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#timer = null;
    this.onDidChange = null;
  }

  #schedule(): void {
    this.#timer = this.#clock.setTimeout(() => {
      this.#step();
      this.#schedule();
    }, this.#stepMs);
  }

  #step(): void {
    const nowMs = this.#clock.now();
    for (const { behavior, workers, consoles } of this.clusters.values()) {
      behavior.step(nowMs);
      workers.step(nowMs);
      consoles.step(nowMs);
    }
    this.#lastStepAtMs = this.#clock.now();
    this.onDidChange?.();
  }
}
