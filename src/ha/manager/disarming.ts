import type { ServiceRecord, ServiceState } from '../haRecords.ts';
import type { Round } from './round.ts';

/** Disarms the HA stack step by step, in the simulated HA manager. */

/** What the manager does in the rest of a round while HA is disarmed or disarming. */
export type DisarmStep =
  /** Only these services are processed, because they must settle first. */
  | { readonly kind: 'deferred'; readonly sids: readonly string[] }
  /** Nothing is processed; the record is written. */
  | { readonly kind: 'idle' }
  /** The mode is not known; nothing is written. */
  | { readonly kind: 'unknown' };

const freezableStates = new Set<ServiceState>([
  'started',
  'stopped',
  'request_stop',
  'request_start',
  'request_start_balance',
]);

/**
 * Runs one step of disarming. Services that are being fenced, recovered or moved settle first. Then all services are
 * frozen or ignored, and HA is disarmed once every LRM has released its watchdog.
 */
export function disarmStep(round: Round): DisarmStep {
  const { env, record, records } = round;
  const { disarm } = record;
  if (disarm === undefined || (disarm.mode !== 'freeze' && disarm.mode !== 'ignore')) {
    env.logError();
    return { kind: 'unknown' };
  }
  const deferred = round.sids.filter((sid) => {
    const state = records[sid]?.state;
    if (state === 'fence' || state === 'recovery') {
      env.logWarning();
      return true;
    }
    return state === 'migrate' || state === 'relocate';
  });
  if (deferred.length > 0) return { kind: 'deferred', sids: deferred };
  for (const sid of round.sids) {
    const service = records[sid];
    if (service !== undefined) records[sid] = toDisarmedRecord(round, service, disarm.mode);
  }
  const online = Object.keys(record.node_status).filter((node) => record.node_status[node] === 'online');
  if (online.every((node) => round.modes.get(node) === 'disarm')) disarm.state = 'disarmed';
  return { kind: 'idle' };
}

function toDisarmedRecord(round: Round, service: ServiceRecord, mode: 'freeze' | 'ignore'): ServiceRecord {
  if (mode === 'freeze' && !freezableStates.has(service.state)) return service;
  const next: ServiceRecord = {
    state: mode === 'freeze' ? 'freeze' : service.state,
    uid: service.uid,
    ...(service.node === undefined ? {} : { node: service.node }),
    ...(service.maintenance_node === undefined ? {} : { maintenance_node: service.maintenance_node }),
  };
  if (mode === 'freeze') round.regenerateUid(next);
  return next;
}
