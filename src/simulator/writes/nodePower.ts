import { allowedValues, required } from '../parameters.ts';
import { PveError } from '../pveError.ts';
import { nodeFromPath } from '../routes/route.ts';
import type { WriteRoute } from './writeContext.ts';

const privileges = [{ path: '/nodes/{node}', privileges: ['Sys.PowerMgmt'] }];

/** Routes that reboot, shut down and wake a node. Wake-on-LAN is handled by the node that receives the call. */
export const nodePowerRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/nodes/{node}/status',
    rules: { command: required(allowedValues('reboot', 'shutdown')) },
    privileges,
    handle(context) {
      const { live, params, view } = context;
      const kind = params.command === 'reboot' ? 'reboot' : 'shutdown';
      live.behavior.shutDownNode(nodeFromPath(context).name, kind, view.nowMs);
    },
  },
  {
    method: 'POST',
    template: '/nodes/{node}/wakeonlan',
    isHandledLocally: true,
    rules: {},
    privileges,
    handle(context) {
      const { live, parameters, view } = context;
      const name = parameters.node ?? '';
      if (name === view.node.name || name === 'localhost')
        throw new PveError(500, `'${name}' is local node, cannot wake my self!\n`);
      const node = view.cluster.nodes.get(name);
      if (node === undefined) throw new PveError(500, `no such cluster node '${name}'\n`);
      if (node.wakeOnLanMac === null)
        throw new PveError(500, `No wake on LAN MAC address defined for '${name}'!\n`);
      // Wake-on-LAN has no effect on a running node.
      live.behavior.setNodePower(name, true, view.nowMs);
      return node.wakeOnLanMac;
    },
  },
];
