/** Paths that need root, which pveproxy therefore forwards to pvedaemon (`protected` in the API schema). */
const daemonPaths = new Set([
  '/cluster/config/qdevice',
  '/cluster/status',
  '/nodes/{node}/apt/history',
  '/nodes/{node}/certificates/info',
  '/nodes/{node}/journal',
  '/nodes/{node}/lxc',
  '/nodes/{node}/lxc/{vmid}/interfaces',
  '/nodes/{node}/lxc/{vmid}/migrate',
  '/nodes/{node}/lxc/{vmid}/rrddata',
  '/nodes/{node}/lxc/{vmid}/snapshot',
  '/nodes/{node}/lxc/{vmid}/status/current',
  '/nodes/{node}/qemu',
  '/nodes/{node}/qemu/{vmid}/agent/{command}',
  '/nodes/{node}/qemu/{vmid}/migrate',
  '/nodes/{node}/qemu/{vmid}/rrddata',
  '/nodes/{node}/qemu/{vmid}/snapshot',
  '/nodes/{node}/qemu/{vmid}/status/current',
  '/nodes/{node}/replication',
  '/nodes/{node}/replication/{id}/log',
  '/nodes/{node}/rrddata',
  '/nodes/{node}/services',
  '/nodes/{node}/storage',
  '/nodes/{node}/storage/{storage}/content',
  '/nodes/{node}/storage/{storage}/content/{volume}',
  '/nodes/{node}/storage/{storage}/rrddata',
  '/nodes/{node}/storage/{storage}/status',
  '/nodes/{node}/tasks/{upid}/log',
  '/nodes/{node}/tasks/{upid}/status',
]);

/** Whether pveproxy forwards a read to pvedaemon. */
export function isDaemonPath(template: string): boolean {
  return daemonPaths.has(template) || /\/(?:ceph|disks)\//.test(template);
}
