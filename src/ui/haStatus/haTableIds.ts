/** The tables of the HA tab whose rows are fleet records, in display order. */
export const haRecordTableIds = ['resources', 'nodes', 'rules', 'groups'] as const;
export type HaRecordTableId = (typeof haRecordTableIds)[number];
