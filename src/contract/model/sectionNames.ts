/** The names of the Proxmox lists that are polled for each cluster, in a separate file so that views need no zod. */
export const sectionNames = [
  'status',
  'resources',
  'haStatus',
  'haResources',
  'haGroups',
  'haRules',
  'configNodes',
  'qdevice',
  'managerStatus',
] as const;
export type SectionName = (typeof sectionNames)[number];
