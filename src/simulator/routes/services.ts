import { get, nodeFromPath, type Route, reply } from './route.ts';

/** The route that lists a node's system services. */

/** The systemd description of each service. */
export const services = {
  chrony: 'chrony, an NTP client/server',
  corosync: 'Corosync Cluster Engine',
  cron: 'Regular background program processing daemon',
  'pve-cluster': 'The Proxmox VE cluster filesystem',
  'pve-firewall': 'Proxmox VE firewall',
  'pve-ha-crm': 'PVE Cluster HA Resource Manager Daemon',
  'pve-ha-lrm': 'PVE Local HA Resource Manager Daemon',
  pvedaemon: 'PVE API Daemon',
  pveproxy: 'PVE API Proxy Server',
  pvescheduler: 'Proxmox VE scheduler',
  pvestatd: 'PVE Status Daemon',
  qmeventd: 'PVE Qemu Event Daemon',
  spiceproxy: 'PVE SPICE Proxy Server',
  sshd: 'OpenBSD Secure Shell server',
};

/** `/nodes/{node}/services`: the services of a node. Corosync is inactive on a standalone node. */
export const serviceRoutes: readonly Route[] = [
  get('/nodes/{node}/services', ['/nodes/{node}', 'Sys.Audit'], (context) =>
    reply(
      Object.entries(services).map(([name, desc]) => {
        const isRunning =
          (name !== 'corosync' || !context.view.cluster.standalone) &&
          !nodeFromPath(context).stoppedServices?.includes(name);
        return {
          service: name,
          name,
          desc,
          state: isRunning ? 'running' : 'dead',
          'active-state': isRunning ? 'active' : 'inactive',
          'unit-state': 'enabled',
        };
      }),
    ),
  ),
];
