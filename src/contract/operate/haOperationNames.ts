// The names of the HA operations. They are separate from the option schemas so that tree rows need not load zod.

/** Names of the operations on an HA resource. */
export const haResourceOperationNames = [
  'add_to_ha',
  'remove_from_ha',
  'set_ha_state',
  'change_ha_resource',
  'migrate_with_ha',
  'relocate_with_ha',
] as const;

export type HaResourceOperation = (typeof haResourceOperationNames)[number];
