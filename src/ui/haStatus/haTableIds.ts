/** Tables of the HA status page whose rows are fleet records, in their order. */
export const haRecordTableIds = ['nodes', 'resources', 'rules', 'groups'] as const;
export type HaRecordTableId = (typeof haRecordTableIds)[number];
