import type { PlacementPreference } from '../placement.ts';
import type { ServiceContext } from './serviceContext.ts';

/**
 * Processes a service in the `started` state: runs its pending command, relocates it after failed starts, and applies
 * its rules.
 */
export function processStarted(context: ServiceContext): void {
  const { round, sid, config } = context;
  const { record } = context;
  const nodeStatus = round.nodeStatus(record.node);
  if (nodeStatus !== 'online') {
    if (round.isOffline(record.node)) round.changeState(sid, 'fence');
    if (nodeStatus !== 'maintenance') return;
    const latest = round.records[sid];
    if (latest?.node !== undefined) latest.maintenance_node = latest.node;
  }
  if (config.state === 'disabled' || config.state === 'stopped') {
    round.changeState(sid, 'request_stop');
    return;
  }
  if (config.state !== 'started') {
    round.env.logError();
    return;
  }
  // The change to `fence` above replaces the record, and a result for the old record does not apply to the new one.
  const latest = round.records[sid] ?? record;
  const current: ServiceContext =
    latest === record ? context : { ...context, record: latest, result: round.results.get(latest.uid) };
  if (current.record.cmd !== undefined) {
    executeCommand(current);
    return;
  }
  const preference = evaluateResult(current);
  if (preference !== null) place(current, preference);
}

function executeCommand({ round, sid, record }: ServiceContext): void {
  const { env } = round;
  const [action, argument] = record.cmd ?? ['', ''];
  if (action === 'migrate' || action === 'relocate') {
    if (round.nodeStatus(argument) !== 'online') env.logError();
    else if (record.node !== argument) {
      env.emit(action === 'migrate' ? 'service-migrate' : 'service-relocate', { sid, target: argument });
      round.changeState(sid, action, { node: record.node, target: argument });
    }
  } else if (action === 'stop') {
    round.changeState(sid, 'request_stop', { timeout: argument });
    env.setServiceState(sid, 'stopped');
  } else env.logError();
  const latest = round.records[sid];
  if (latest !== undefined) delete latest.cmd;
}

/** Returns the placement preference that follows from the last job, or `null` if the service entered the error state. */
function evaluateResult({ round, sid, record, config, result }: ServiceContext): PlacementPreference | null {
  if (result === undefined) return 'none';
  if (result.exit_code === 0) {
    delete record.failed_nodes;
    record.running = 1;
    return 'none';
  }
  const failed = [...(record.failed_nodes ?? []), ...(record.node === undefined ? [] : [record.node])];
  record.failed_nodes = failed;
  const isFailedStart = result.exit_code === 1 || result.exit_code === 3;
  if (isFailedStart) {
    delete record.running;
    if (failed.length <= config.maxRelocate) {
      round.env.logWarning();
      return 'try-next';
    }
  }
  round.env.logError();
  round.changeState(sid, 'error');
  return null;
}

function place(
  { round, sid, record, config, result }: ServiceContext,
  preference: PlacementPreference,
): void {
  const { env } = round;
  const node = round.select(sid, record, preference);
  if (node !== null && node !== record.node) {
    const maintenanceNode = record.maintenance_node;
    if (maintenanceNode !== undefined && (maintenanceNode === node || maintenanceNode !== record.node))
      delete record.maintenance_node;
    const isVm = config.type === 'vm';
    if (isVm) env.emit('service-migrate', { sid, target: node, mode: 'running' });
    else env.emit('service-relocate', { sid, target: node });
    round.changeState(sid, isVm ? 'migrate' : 'relocate', { node: record.node, target: node });
    return;
  }
  if (preference === 'try-next' && node === null) env.logWarning();
  if (record.maintenance_node === record.node && round.nodeStatus(record.node) === 'online')
    delete record.maintenance_node;
  // A new uid makes the LRM check the service again.
  if (result !== undefined) round.regenerateUid(record);
}
