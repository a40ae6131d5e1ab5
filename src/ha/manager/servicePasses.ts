import { RoundError } from '../haEnvironment.ts';
import type { ServiceConfig } from '../haRecords.ts';
import { fenceNodes } from './fencing.ts';
import type { Round } from './round.ts';
import type { ServiceContext } from './serviceContext.ts';
import { processStarted } from './startedService.ts';

/** The HA manager's service state machine. */

/** The defaults for a service without a configuration. */
const defaultConfig: ServiceConfig = {
  type: '',
  node: '',
  state: 'disabled',
  group: null,
  failback: true,
  maxRestart: 0,
  maxRelocate: 0,
  lock: null,
};

/** Processes all services, or only the given ones, until a pass changes nothing. Every pass includes fencing. */
export function runPasses(round: Round, onlySids: readonly string[] | null): void {
  for (let isChanged = true; isChanged; ) {
    isChanged = false;
    for (const sid of onlySids ?? round.sids) if (processService(round, sid)) isChanged = true;
    if (fenceNodes(round)) isChanged = true;
  }
}

function processService(round: Round, sid: string): boolean {
  const record = round.records[sid];
  if (record === undefined) return false;
  const before = record.state;
  const config = round.services[sid] ?? defaultConfig;
  processByState({ round, sid, record, config, result: round.results.get(record.uid) });
  freezeForRestart(round, sid);
  return round.records[sid]?.state !== before;
}

/** Freezes the services of a node whose LRM is restarting, until it is back. */
function freezeForRestart(round: Round, sid: string): void {
  const record = round.records[sid];
  if (record?.node === undefined || round.modes.get(record.node) !== 'restart') return;
  if (record.state === 'started' || record.state === 'stopped' || record.state === 'request_stop')
    round.changeState(sid, 'freeze');
}

function processByState(context: ServiceContext): void {
  switch (context.record.state) {
    case 'request_stop':
      processRequestStop(context);
      return;
    case 'migrate':
    case 'relocate':
    case 'request_start_balance':
      processMove(context);
      return;
    case 'stopped':
      processStopped(context);
      return;
    case 'request_start':
      processRequestStart(context);
      return;
    case 'started':
      processStarted(context);
      return;
    case 'error':
      processError(context);
      return;
    case 'freeze':
      processFreeze(context);
      return;
    case 'recovery':
      recoverService(context);
      return;
    case 'fence':
      return;
    default:
      throw new RoundError(`${context.sid} is in an unknown state`);
  }
}

function processRequestStop({ round, sid, record, result }: ServiceContext): void {
  if (result !== undefined) {
    if (result.exit_code === 0) {
      round.changeState(sid, 'stopped');
      return;
    }
    round.env.logError();
    round.changeState(sid, 'error');
    return;
  }
  if (round.isOffline(record.node)) round.changeState(sid, 'fence');
}

function processMove({ round, sid, record, config, result }: ServiceContext): void {
  const nextState = config.state === 'started' ? 'started' : 'request_stop';
  if (result !== undefined)
    switch (result.exit_code) {
      case 0:
        round.changeState(sid, nextState, { node: record.target });
        return;
      case 3:
        round.env.logError();
        round.changeState(sid, 'error');
        break;
      case 8:
        round.changeState(sid, nextState, { node: record.node });
        break;
      default:
        round.env.logError();
        round.changeState(sid, nextState, { node: record.node });
        return;
    }
  if (round.isOffline(record.node)) round.changeState(sid, 'fence');
}

function processStopped({ round, sid, record, config }: ServiceContext): void {
  const { env } = round;
  if (round.services[sid] === undefined) delete record.node;
  else record.node = config.node;
  if (record.cmd !== undefined) {
    const [action, argument] = record.cmd;
    if (action === 'migrate' || action === 'relocate') {
      if (round.nodeStatus(argument) !== 'online') env.logError();
      else if (record.node !== argument) {
        round.changeState(sid, action, { node: record.node, target: argument });
        return;
      }
    } else if (action !== 'stop') env.logError();
    delete record.cmd;
  }
  if (config.state === 'disabled') return;
  if (round.isOffline(record.node) && round.nodeStatus(record.node) !== 'maintenance') {
    round.changeState(sid, 'fence');
    return;
  }
  if (config.state === 'stopped') return;
  if (config.state === 'started') {
    round.changeState(sid, 'request_start', { node: record.node });
    return;
  }
  env.logError();
}

function processRequestStart({ round, sid, record }: ServiceContext): void {
  if (round.settings.rebalanceOnStart) {
    const target = round.select(sid, record, 'best-score');
    if (target === record.node && target !== null) round.env.emit('startup-keep', { sid, target });
    else {
      if (target !== null) round.env.emit('startup-rebalance', { sid, target });
      round.changeState(sid, 'request_start_balance', { node: record.node, target: target ?? undefined });
      return;
    }
  }
  round.changeState(sid, 'started', { node: record.node });
}

/** A service leaves the error state only when the user disables it. */
function processError({ round, sid, record, config }: ServiceContext): void {
  if (config.state !== 'disabled') return;
  delete record.failed_nodes;
  round.changeState(sid, 'stopped');
}

function processFreeze({ round, sid, record, config }: ServiceContext): void {
  if (record.node === undefined || round.modes.get(record.node) !== 'active') return;
  round.changeState(sid, config.state === 'started' ? 'started' : 'request_stop');
}

/** Guest locks that a fenced node can no longer hold. */
const staleLocks = new Set([
  'backup',
  'mounted',
  'migrate',
  'clone',
  'rollback',
  'snapshot',
  'snapshot-delete',
  'suspending',
  'suspended',
]);

/** Recovers a service from a fenced node. If no node is eligible, it logs that in every pass and waits. */
function recoverService({ round, sid, record, config }: ServiceContext): void {
  const { env } = round;
  const fencedNode = record.node ?? '';
  const node = round.select(sid, record, 'best-score');
  if (node === null) {
    env.emit('service-unplaceable', { sid, from: fencedNode });
    if (config.state !== 'disabled') return;
    delete record.failed_nodes;
    round.changeState(sid, 'stopped');
    return;
  }
  if (node === fencedNode) env.emit('service-recover-same', { sid, target: node });
  else env.emit('service-recover', { sid, from: fencedNode, target: node });
  if (config.lock !== null && staleLocks.has(config.lock)) {
    env.removeServiceLock(sid);
    env.logWarning();
  }
  env.moveService(sid, fencedNode, node);
  record.node = node;
  round.services[sid] = { ...config, node };
  round.changeState(sid, config.state === 'started' ? 'started' : 'request_stop', { node });
}
