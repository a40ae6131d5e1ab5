import type { GuestJobs } from './guestJobs.ts';
import type { SimCluster, SimGuest, SimNode } from './model.ts';
import { parseOptions } from './propertyString.ts';
import type { Task } from './tasks.ts';

interface StartAll {
  readonly task: Task;
  /** The guests that are waiting for their turn. `null` until the node has quorum. */
  queue: SimGuest[] | null;
  readonly started: SimGuest[];
  nextAtMs: number;
}

/** Runs the `startall` task of each boot. It waits for quorum, and starts guests by their order and `up` delays. */
export class BootStarts {
  readonly #cluster: SimCluster;
  readonly #jobs: GuestJobs;
  readonly #isHandledByHa: (guest: SimGuest) => boolean;
  readonly #running = new Map<SimNode, StartAll>();

  constructor(cluster: SimCluster, jobs: GuestJobs, isHandledByHa: (guest: SimGuest) => boolean) {
    this.#cluster = cluster;
    this.#jobs = jobs;
    this.#isHandledByHa = isHandledByHa;
  }

  begin(node: SimNode, nowMs: number): void {
    const task = this.#cluster.tasks.start(node.name, 'startall', '', nowMs);
    this.#running.set(node, { task, queue: null, started: [], nextAtMs: nowMs });
  }

  /** Ends the task of a node, if it is running. */
  end(node: SimNode, nowMs: number, status: string): void {
    const run = this.#running.get(node);
    if (run !== undefined) this.#cluster.tasks.finish(run.task, nowMs, status);
    this.#running.delete(node);
  }

  step(nowMs: number): void {
    for (const [node, run] of this.#running) {
      const { log } = run.task;
      if (node.member && this.#cluster.quorate) {
        if (run.queue === null && log.length > 0) log.push('got quorum');
        this.#advance(node, run, nowMs);
      } else if (run.queue === null) log[0] = 'waiting for quorum ...';
      else if (nowMs >= run.nextAtMs)
        this.end(node, nowMs, run.queue.length === 0 ? 'OK' : 'cluster not ready - no quorum?');
    }
  }

  #advance(node: SimNode, run: StartAll, nowMs: number): void {
    const guests = this.#cluster.guestsByNode.get(node.name) ?? new Set();
    run.queue ??= [...guests]
      .filter((guest) => guest.onboot && !this.#isHandledByHa(guest))
      .sort((a, b) => orderOf(a) - orderOf(b) || a.vmid - b.vmid);
    while (nowMs >= run.nextAtMs) {
      const [guest] = run.queue;
      const starting = run.started.find(({ vmid }) => this.#jobs.isBusy(vmid));
      if (starting !== undefined && (guest === undefined || orderOf(starting) < orderOf(guest))) return;
      if (guest === undefined) {
        this.end(node, nowMs, 'OK');
        return;
      }
      run.queue.shift();
      const canStart = guest.status === 'stopped' && (guest.lock === null || guest.lock === 'suspended');
      if (canStart && guests.has(guest)) this.#start(guest, run, nowMs);
    }
  }

  #start(guest: SimGuest, run: StartAll, nowMs: number): void {
    const delaySeconds = Number(startupOf(guest).get('up') ?? 0);
    run.task.log.push(`Starting ${guest.type === 'qemu' ? 'VM' : 'CT'} ${guest.vmid}`);
    if (delaySeconds > 0) run.task.log.push(`Waiting for ${delaySeconds} seconds (startup delay)`);
    this.#jobs.start(guest, nowMs);
    run.started.push(guest);
    run.nextAtMs = nowMs + delaySeconds * this.#cluster.timings.secondMs;
  }
}

function startupOf({ config }: SimGuest): ReadonlyMap<string, string> {
  return parseOptions(config.get('startup') ?? '', 'order');
}

function orderOf(guest: SimGuest): number {
  return Number(startupOf(guest).get('order') || Number.MAX_SAFE_INTEGER);
}
