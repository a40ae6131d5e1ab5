/**
 * The names of the fleet's record lists. They are separate from the schemas, so that views can import them without
 * zod.
 */
export const fleetListNames = [
  'clusters',
  'nodes',
  'groups',
  'rules',
  'resources',
  'storages',
  'guests',
] as const;
export type FleetListName = (typeof fleetListNames)[number];

/** Lists whose records belong to a cluster. */
export type MemberListName = Exclude<FleetListName, 'clusters'>;
