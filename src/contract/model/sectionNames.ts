/** The sections of a cluster's data. They are in their own file, so that views can import them without zod. */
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
