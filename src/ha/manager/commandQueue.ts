import type { Round } from './round.ts';

/** Processes the queued CRM commands: moves, stops, maintenance and disarming. */
export function processQueue(round: Round): void {
  for (const text of round.env.takeQueuedCommands()) processCommand(round, text);
}

function processCommand(round: Round, text: string): void {
  const { env, record } = round;
  const [command, first, second] = text.split(/\s+/);
  const nodeStatus = round.nodeStatus(first);
  switch (command) {
    case 'migrate':
    case 'relocate': {
      const service = round.recordOf(first);
      if (first === undefined || second === undefined || service === undefined) {
        env.logError();
        return;
      }
      if (round.nodeStatus(second) !== 'online') {
        env.logError();
        return;
      }
      if (service.node !== second) queueMove(round, command, first, second);
      return;
    }
    case 'stop': {
      const service = round.recordOf(first);
      if (service === undefined || second === undefined) {
        env.logError();
        return;
      }
      env.emit('crm-command', { command: text });
      service.cmd = ['stop', second];
      return;
    }
    case 'enable-node-maintenance':
      if (record.disarm !== undefined) {
        env.logWarning();
        return;
      }
      if (nodeStatus === 'online' && first !== undefined) record.node_request[first] = { maintenance: 1 };
      else if (nodeStatus !== 'maintenance') env.logError();
      return;
    case 'disable-node-maintenance':
      if (nodeStatus !== 'maintenance') env.logWarning();
      // The node's entry stays, empty, as in the records of a real cluster.
      if (first !== undefined && Object.hasOwn(record.node_request, first)) record.node_request[first] = {};
      return;
    case 'disarm-ha':
      if (first === undefined) {
        env.logError();
        return;
      }
      if (record.disarm !== undefined) return;
      env.emit('crm-command', { command: text });
      record.disarm = { mode: first, state: 'disarming' };
      return;
    case 'arm-ha':
      arm(round, text);
      return;
    default:
      env.logError();
  }
}

/** Arms HA again and adopts any manual moves made while it was disarmed. */
function arm({ env, record, records, services }: Round, text: string): void {
  if (record.disarm === undefined) return;
  env.emit('crm-command', { command: text });
  if (record.disarm.mode === 'ignore')
    for (const [sid, service] of Object.entries(records)) {
      const config = services[sid];
      if (config !== undefined) service.node = config.node;
    }
  delete record.disarm;
}

/**
 * Requests a move. A service on the target that must be kept apart blocks it. Services that must be kept together
 * move too.
 */
export function queueMove(round: Round, action: 'migrate' | 'relocate', sid: string, target: string): void {
  const { env, records, rules } = round;
  for (const other of [...(rules.apart.get(sid) ?? [])].sort()) {
    const service = records[other];
    if (service === undefined) continue;
    const isOnTarget = service.node === undefined || service.node === target;
    if (isOnTarget && (service.target === undefined || service.target === target)) {
      env.logError();
      return;
    }
  }
  env.emit('crm-command', { command: `${action} ${sid} ${target}` });
  const movedService = records[sid];
  if (movedService !== undefined) movedService.cmd = [action, target];
  for (const other of rules.together.get(sid) ?? []) {
    const service = records[other];
    if (service !== undefined && service.node !== target && service.target !== target)
      service.cmd = [action, target];
  }
}
