import { SimulationAbortError } from '../../../src/ha/haEnvironment.ts';
import type { SimulatedCluster } from './daemonEnvironment.ts';
import type { HostedNode } from './hostedNode.ts';
import { serviceConfig } from './serviceConfig.ts';

/** Executes the commands of an HA scenario, such as `power node1 off`. */

/** The part of the simulation that commands use. */
export interface CommandTarget extends SimulatedCluster {
  readonly nodes: ReadonlyMap<string, HostedNode>;
  startCrm(node: HostedNode): void;
  startLrm(node: HostedNode): void;
  /** Skips the next cycles of one kind of daemon on all nodes. */
  skipRounds(daemon: 'crm' | 'lrm', rounds: number): void;
  /** Delays the next batch of commands. */
  delay(seconds: number): void;
}

const nodeCommands = new Set([
  'power',
  'network',
  'reboot',
  'shutdown',
  'restart-lrm',
  'crm',
  'cfs',
  'pve-manager-version',
]);

/**
 * Executes one command of a scenario.
 *
 * @throws SimulationAbortError for a command that cannot be executed.
 */
export function executeCommand(sim: CommandTarget, command: string, source: string): void {
  const words = command.trim().split(/\s+/);
  const [verb = '', name = ''] = words;
  const node = sim.nodes.get(name);
  if (nodeCommands.has(verb) && node === undefined)
    throw new SimulationAbortError(`there is no node ${name}`);
  sim.emit(sim.nowSeconds, source, 'execute', { command });
  if (node !== undefined && nodeCommands.has(verb)) {
    executeOnNode(sim, node, words);
    return;
  }
  if (verb === 'service') {
    executeOnService(sim, name, words.slice(2));
    return;
  }
  if (verb === 'delay') {
    sim.delay(parseCount(name));
    return;
  }
  if (verb === 'skip-round' && (name === 'crm' || name === 'lrm')) {
    sim.skipRounds(name, parseCount(words[2] ?? '1'));
    return;
  }
  throw new SimulationAbortError(`nobody knows ${command}`);
}

function executeOnNode(sim: CommandTarget, node: HostedNode, words: readonly string[]): void {
  const [verb, , argument, value] = words;
  switch (verb) {
    case 'power':
      if (parseChoice(argument, 'on', 'off')) powerOn(sim, node);
      else powerOff(sim, node);
      return;
    case 'network':
      node.network = parseChoice(argument, 'on', 'off');
      return;
    case 'reboot':
    case 'shutdown':
      node.shutdown = verb;
      node.lrm?.requestShutdown(verb);
      return;
    case 'restart-lrm':
      if (node.lrm === null) return;
      node.isLrmRestarting = true;
      node.lrm.requestShutdown(null);
      return;
    case 'crm':
      executeOnCrm(sim, node, words.slice(2));
      return;
    case 'cfs':
      if (parseChoice(argument, 'rw', 'update')) node.cannotReadWrite = parseChoice(value, 'fail', 'work');
      else node.cannotUpdate = parseChoice(value, 'fail', 'work');
      return;
    case 'pve-manager-version':
      if (argument !== 'set' || value === undefined)
        throw new SimulationAbortError('there is no version to set');
      node.version = value;
      return;
    default:
      throw new SimulationAbortError(`nobody knows ${verb}`);
  }
}

/** Returns whether an argument is the first of two allowed values. Any other value, or none, aborts the run. */
function parseChoice(word: string | undefined, first: string, second: string): boolean {
  if (word !== first && word !== second) throw new SimulationAbortError(`neither ${first} nor ${second}`);
  return word === first;
}

function parseCount(text: string): number {
  if (!/^\d+$/.test(text)) throw new SimulationAbortError(`${text} is no whole number`);
  return Number(text);
}

function powerOn(sim: CommandTarget, node: HostedNode): void {
  if (!node.power) {
    if (node.crm === null) sim.startCrm(node);
    if (node.lrm === null) sim.startLrm(node);
    node.isLrmRestarting = false;
    node.cannotReadWrite = false;
    node.cannotUpdate = false;
  }
  node.power = true;
  node.network = true;
  node.shutdown = null;
}

function powerOff(sim: CommandTarget, node: HostedNode): void {
  if (node.power) {
    node.crm = null;
    node.lrm = null;
    sim.stores.dropWatchdogs(node.name);
    sim.services.powerOff(node.name);
  }
  node.power = false;
  node.network = false;
  node.shutdown = null;
}

function executeOnCrm(sim: CommandTarget, node: HostedNode, words: readonly string[]): void {
  const [action = ''] = words;
  switch (action) {
    case 'stop':
      if (node.crm === null) return;
      node.isCrmStopRequested = true;
      node.crm.requestExit();
      return;
    case 'start':
      if (node.crm === null) sim.startCrm(node);
      return;
    case 'enable-node-maintenance':
    case 'disable-node-maintenance':
      sim.stores.queue.push(`${action} ${node.name}`);
      return;
    case 'disarm-ha':
    case 'arm-ha':
      sim.stores.queue.push(words.join(' '));
      return;
    default:
      throw new SimulationAbortError(`nobody knows crm ${action}`);
  }
}

function executeOnService(sim: CommandTarget, sid: string, words: readonly string[]): void {
  const { stores, services } = sim;
  const [action = '', ...rest] = words;
  const [first, second] = rest;
  const config = stores.service(sid);
  if (action === 'add') {
    if (config !== undefined || first === undefined) throw new SimulationAbortError(`${sid} exists`);
    stores.addService(sid, serviceConfig(sid, { node: first, state: second ?? 'started' }));
    services.setRunning(sid, first, Number(rest[2] ?? 0) !== 0);
    return;
  }
  switch (action) {
    case 'migrate':
    case 'relocate':
    case 'stop':
      stores.queue.push([action, sid, ...rest].join(' '));
      return;
    case 'delete':
      stores.deleteService(sid);
      return;
    case 'set-static-stats':
      stores.staticStats[sid] = withStats(stores.staticStats[sid], rest, 'maxmem');
      return;
    case 'set-dynamic-stats':
      stores.dynamicStats[sid] = withStats(stores.dynamicStats[sid], rest, 'mem');
      return;
    default:
  }
  if (config === undefined) throw new SimulationAbortError(`there is no service ${sid}`);
  switch (action) {
    case 'started':
    case 'stopped':
    case 'disabled':
    case 'ignored':
      stores.changeService(sid, { state: action });
      return;
    case 'lock':
      stores.changeService(sid, { lock: first ?? 'backup' });
      return;
    case 'unlock':
      if (first === undefined || config.lock === first) stores.changeService(sid, { lock: null });
      return;
    case 'manual-migrate':
      if (config.state !== 'ignored' && stores.manager.disarm?.mode !== 'ignore')
        throw new SimulationAbortError(`${sid} is managed`);
      stores.changeService(sid, { node: first ?? '' });
      return;
    default:
      throw new SimulationAbortError(`nobody knows service ${action}`);
  }
}

/** Applies statistics given as `name value` pairs, with memory in MiB. */
function withStats<Stats extends object>(
  stats: Stats | undefined,
  words: readonly string[],
  memory: string,
): Stats {
  const updates: Record<string, number> = {};
  for (let index = 0; index + 1 < words.length; index += 2) {
    const name = words[index] ?? '';
    updates[name] = Number(words[index + 1]) * (name === memory ? 1024 ** 2 : 1);
  }
  return { ...stats, ...updates } as Stats;
}
