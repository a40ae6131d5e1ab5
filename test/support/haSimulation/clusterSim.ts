import { Crm } from '../../../src/ha/crm.ts';
import { type Datacenter, SimulationAbortError, StoreError } from '../../../src/ha/haEnvironment.ts';
import type { HaEvent, HaEventFields } from '../../../src/ha/haEvent.ts';
import { compareCodeUnits } from '../../../src/ha/haRecords.ts';
import { Lrm } from '../../../src/ha/lrm.ts';
import { ClusterStores } from './clusterStores.ts';
import { DaemonEnvironment } from './daemonEnvironment.ts';
import type { HostedNode } from './hostedNode.ts';
import type { Scenario } from './scenario.ts';
import { type CommandTarget, executeCommand } from './simCommands.ts';
import { SimulatedServices } from './simulatedServices.ts';

/** Runs HA scenarios on a simulated cluster. */

const loopSeconds = 20;
const longestLoopSeconds = 60;
const lastSecond = 10_000;
/**
 * The number of loops between two command batches, and the seconds that the simulation continues after the last
 * batch.
 */
const loopsPerBatch = 5;
const trailingSeconds = 500;

/** Runs a scenario to its end and returns all events in order. */
export function runScenario(scenario: Scenario): HaEvent[] {
  const sim = new ClusterSim(scenario);
  sim.run();
  return sim.events;
}

/**
 * A simulated cluster with hardware, stores and daemons, on a virtual clock of whole seconds. Only daemons consume
 * time.
 */
export class ClusterSim implements CommandTarget {
  readonly events: HaEvent[] = [];
  readonly nodes: ReadonlyMap<string, HostedNode>;
  readonly stores: ClusterStores;
  readonly services: SimulatedServices;
  readonly datacenter: Datacenter;
  readonly #batches: (readonly string[])[];
  readonly #order: readonly HostedNode[];
  #nowSeconds = 0;
  #loops = 0;
  #lastCommandSeconds = 0;
  #delayUntilSeconds = 0;
  #uids = 0;
  readonly #skipped = { crm: 0, lrm: 0 };

  constructor(scenario: Scenario) {
    this.stores = new ClusterStores(scenario);
    this.services = new SimulatedServices(this.stores);
    this.datacenter = { crs: scenario.crs, shutdownPolicy: scenario.shutdownPolicy };
    this.nodes = new Map(
      [...scenario.hardware].map(([name, hardware]): [string, HostedNode] => [
        name,
        {
          name,
          ...hardware,
          crm: null,
          lrm: null,
          crmEnv: null,
          lrmEnv: null,
          crmClockSeconds: 0,
          lrmClockSeconds: 0,
          shutdown: null,
          isLrmRestarting: false,
          isCrmStopRequested: false,
        },
      ]),
    );
    this.#order = [...this.nodes.values()].sort((a, b) => compareCodeUnits(a.name, b.name));
    this.#batches = [...scenario.batches];
  }

  get nowSeconds(): number {
    return this.#nowSeconds;
  }

  emit(timeSeconds: number, source: string, event: string, fields: HaEventFields = {}): void {
    this.events.push({ t: timeSeconds, source, event, ...fields });
  }

  /** Runs to the end. An aborted run is reported as a hardware error. */
  run(): void {
    try {
      const lengthSeconds = Math.max(loopSeconds, 2 * this.nodes.size);
      if (lengthSeconds >= longestLoopSeconds) throw new SimulationAbortError('too many nodes');
      while (this.#loop(lengthSeconds));
    } catch (error) {
      if (!(error instanceof SimulationAbortError || error instanceof StoreError)) throw error;
      this.emit(this.#nowSeconds, 'hardware', 'err');
    }
  }

  /** Executes a command on behalf of `source`. */
  execute(command: string, source: string): void {
    executeCommand(this, command, source);
  }

  startCrm(node: HostedNode): void {
    node.crmEnv = new DaemonEnvironment(this, node, 'crm', () => node.crmClockSeconds);
    node.crm = new Crm(node.crmEnv, () => this.#newUid());
  }

  startLrm(node: HostedNode): void {
    node.lrmEnv = new DaemonEnvironment(this, node, 'lrm', () => node.lrmClockSeconds);
    node.lrm = new Lrm(node.lrmEnv, () => this.stores.hasAnyLrmWritten);
  }

  skipRounds(daemon: 'crm' | 'lrm', rounds: number): void {
    this.#skipped[daemon] += rounds;
  }

  delay(seconds: number): void {
    this.#delayUntilSeconds = this.#nowSeconds + seconds;
  }

  /** Runs one cycle of all daemons, and the next batch if it is due. Returns `false` at the end. */
  #loop(lengthSeconds: number): boolean {
    const beginSeconds = this.#nowSeconds;
    for (const node of this.#order) this.#runNode(node);
    this.#skipped.crm = Math.max(0, this.#skipped.crm - 1);
    this.#skipped.lrm = Math.max(0, this.#skipped.lrm - 1);
    if (this.#nowSeconds - beginSeconds < lengthSeconds) this.#nowSeconds = beginSeconds + lengthSeconds;
    if (this.#nowSeconds > lastSecond) throw new SimulationAbortError('it does not end');
    for (const node of this.#order) {
      node.crmClockSeconds = this.#nowSeconds;
      node.lrmClockSeconds = this.#nowSeconds;
    }
    if (this.#nowSeconds < this.#delayUntilSeconds) return true;
    if (this.#loops % loopsPerBatch === 0) {
      const batch = this.#batches.shift();
      if (batch === undefined && this.#nowSeconds > this.#lastCommandSeconds + trailingSeconds) return false;
      for (const command of batch ?? []) {
        this.#lastCommandSeconds = this.#nowSeconds;
        this.execute(command, 'cmdlist');
      }
    }
    this.#loops += 1;
    return true;
  }

  #runNode(node: HostedNode): void {
    if (node.crm !== null && this.#skipped.crm === 0) {
      node.crmClockSeconds = this.#nowSeconds;
      node.crmEnv?.begin();
      const hasExited = node.crm.iterate();
      node.crmClockSeconds += 1;
      this.#nowSeconds = Math.max(this.#nowSeconds, node.crmClockSeconds);
      if (hasExited) this.#crmEnded(node);
    }
    if (node.lrm !== null && this.#skipped.lrm === 0) {
      node.lrmClockSeconds = this.#nowSeconds;
      node.lrmEnv?.begin();
      const hasExited = node.lrm.iterate();
      node.lrmClockSeconds += 1;
      this.#nowSeconds = Math.max(this.#nowSeconds, node.lrmClockSeconds);
      if (hasExited) this.#lrmEnded(node);
    }
    for (const watched of this.#order) {
      if (!this.stores.expireWatchdogs(watched.name, this.#nowSeconds)) continue;
      this.execute(`power ${watched.name} off`, 'watchdog');
      this.emit(this.#nowSeconds, 'hardware', 'watchdog-reset', { node: watched.name });
    }
  }

  #crmEnded(node: HostedNode): void {
    node.crm = null;
    if (node.shutdown !== null) {
      const kind = node.shutdown;
      this.execute(`power ${node.name} off`, kind);
      if (kind === 'reboot') this.execute(`power ${node.name} on`, kind);
    } else if (!node.isCrmStopRequested) throw new SimulationAbortError('a CRM ended that nobody stopped');
    node.isCrmStopRequested = false;
  }

  #lrmEnded(node: HostedNode): void {
    node.lrm = null;
    if (node.isLrmRestarting) {
      if (node.shutdown !== null) throw new SimulationAbortError('restart and shutdown at once');
      node.isLrmRestarting = false;
      this.startLrm(node);
    } else if (node.shutdown !== null) this.execute(`crm ${node.name} stop`, node.shutdown);
    else throw new SimulationAbortError('an LRM ended that nobody stopped');
  }

  #newUid(): string {
    this.#uids += 1;
    return `uid-${this.#uids}`;
  }
}
