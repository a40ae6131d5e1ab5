import { allowedValues, required } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { requireHaLock } from './haConfigWrites.ts';
import type { WriteContext, WriteRoute } from './writeContext.ts';

/** `PUT /nodes/{node}/maintenance`. The node that receives the call queues a command for the HA manager. */
export const nodeMaintenanceRoute: WriteRoute = {
  method: 'PUT',
  template: '/nodes/{node}/maintenance',
  sinceVersion: '9.2.33',
  isHandledLocally: true,
  rules: { 'maintenance-mode': required(allowedValues('enable', 'disable')) },
  privileges: [{ path: '/', privileges: ['Sys.Modify'] }],
  handle(context) {
    const { live, parameters, params, view } = context;
    const { node = '' } = parameters;
    const mode = params['maintenance-mode'];
    if (!view.cluster.nodes.has(node)) throw new PveError(500, `no such cluster node '${node}'\n`);
    requireHaLock(context, '');
    const reason = findRefusal(context, node, mode === 'enable');
    if (reason !== null)
      throw new PveError(500, `cannot ${mode} maintenance mode for node '${node}' - ${reason}\n`);
    live.behavior.setNodeMaintenance(node, mode === 'enable', view.nowMs);
  },
};

function findRefusal({ view }: WriteContext, node: string, enables: boolean): string | null {
  const manager = view.store.managerStatus;
  const state = manager?.node_status[node];
  if (state === undefined) return 'not tracked by HA yet';
  if (!enables) return null;
  if (manager?.disarm !== undefined) return 'HA stack is disarmed';
  return state === 'online' || state === 'maintenance' ? null : 'node is not online';
}
