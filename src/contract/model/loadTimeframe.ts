/** The time ranges for which Proxmox stores metrics. */
export const loadTimeframes = ['hour', 'day', 'week', 'month', 'year'] as const;
export type LoadTimeframe = (typeof loadTimeframes)[number];
