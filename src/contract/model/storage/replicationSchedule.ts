/** The schedule that Proxmox applies to a replication job without one. */
export const defaultReplicationSchedule = '*/15';
