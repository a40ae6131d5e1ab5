/** Corosync is left to `root`, because starting it during a network fault can make HA fence the node. */
export const startableServices: readonly string[] = [
  'chrony',
  'cron',
  'lxcfs',
  'pve-firewall',
  'pve-ha-crm',
  'pvescheduler',
  'pvestatd',
  'qmeventd',
  'systemd-timesyncd',
];

/** Returns the number in a name such as `osd.3`, or `null` for any other service. */
export function osdIdOf(service: string): number | null {
  const id = /^osd\.(0|[1-9]\d{0,5})$/.exec(service)?.[1];
  return id === undefined ? null : Number(id);
}

/** Whether `start_service` accepts a name. */
export function isStartableService(service: string): boolean {
  return startableServices.includes(service) || osdIdOf(service) !== null;
}
