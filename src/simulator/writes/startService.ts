import { text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { nodeFromPath } from '../routes/route.ts';
import { services } from '../routes/services.ts';
import type { WriteContext, WriteRoute } from './writeContext.ts';

function startTask(context: WriteContext, id: string, run: () => void, type = 'srvstart'): string {
  const { live, view, user } = context;
  const task = {
    node: nodeFromPath(context).name,
    user,
    type,
    id,
    lockedVmids: [],
    isLocal: true,
    durationMs: view.cluster.timings.secondMs,
    stages: [{ fraction: 1, run }],
  };
  return live.workers.start(task, view.nowMs).upid;
}

function serviceFromPath({ parameters: { service = '' } }: WriteContext): string {
  if (Object.hasOwn(services, service)) return service;
  throw parameterError({
    service: `value '${service}' does not have a value in the enumeration '${Object.keys(services).join(', ')}'`,
  });
}

/** Routes that start and stop a system service, and start the OSDs of a node. Starting one that is running succeeds. */
export const startServiceRoutes: readonly WriteRoute[] = [
  {
    method: 'POST',
    template: '/nodes/{node}/services/{service}/start',
    rules: {},
    privileges: [{ path: '/nodes/{node}', privileges: ['Sys.Modify'] }],
    handle(context) {
      const node = nodeFromPath(context);
      const service = serviceFromPath(context);
      return startTask(context, service, () => {
        node.stoppedServices = node.stoppedServices?.filter((name) => name !== service) ?? [];
      });
    },
  },
  {
    method: 'POST',
    template: '/nodes/{node}/services/{service}/stop',
    rules: {},
    privileges: [{ path: '/nodes/{node}', privileges: ['Sys.Modify'] }],
    handle(context) {
      const node = nodeFromPath(context);
      const service = serviceFromPath(context);
      if (service !== 'cron' && service !== 'pvescheduler')
        throw new PveError(501, `The simulator cannot stop ${service}\n`);
      const stop = (): void => {
        node.stoppedServices = [...new Set([...(node.stoppedServices ?? []), service])];
      };
      return startTask(context, service, stop, 'srvstop');
    },
  },
  {
    method: 'POST',
    template: '/nodes/{node}/ceph/start',
    rules: { service: text({ pattern: /^(?:ceph|mon|mds|osd|mgr)(?:\.[\w.-]+)?$/ }) },
    privileges: [{ path: '/', privileges: ['Sys.Modify'] }],
    handle(context) {
      const { service = 'ceph' } = context.params;
      const { name } = nodeFromPath(context);
      const { ceph } = context.view.cluster;
      if (ceph === null || !ceph.nodes.includes(name))
        throw new PveError(500, 'binary not installed: /usr/bin/ceph-mon\n');
      return startTask(context, service, () => {
        for (const osd of ceph.osds)
          if (osd.node === name && ['ceph', 'ceph.target', 'osd', `osd.${osd.id}`].includes(service))
            osd.isStopped = false;
      });
    },
  },
];
