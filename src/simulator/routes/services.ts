import { get, type Route, reply } from './route.ts';

const serviceNames = [
  'corosync',
  'cron',
  'pve-cluster',
  'pve-firewall',
  'pve-ha-crm',
  'pve-ha-lrm',
  'pvedaemon',
  'pveproxy',
  'pvescheduler',
  'pvestatd',
  'qmeventd',
  'spiceproxy',
  'sshd',
];

/** `/nodes/{node}/services`: the services of a healthy node. Corosync is inactive on a standalone node. */
export const serviceRoutes: readonly Route[] = [
  get('/nodes/{node}/services', ['/nodes/{node}', 'Sys.Audit'], ({ view }) =>
    reply(
      serviceNames.map((name) => {
        const isRunning = name !== 'corosync' || !view.cluster.standalone;
        return {
          service: name,
          name,
          desc: name,
          state: isRunning ? 'running' : 'dead',
          'active-state': isRunning ? 'active' : 'inactive',
          'unit-state': 'enabled',
        };
      }),
    ),
  ),
];
