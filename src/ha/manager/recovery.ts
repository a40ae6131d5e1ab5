import type { ServiceContext } from './serviceContext.ts';

/** The recovery of services from fenced nodes. */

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
export function recoverService({ round, sid, record, config }: ServiceContext): void {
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
