/** Version constants for compatibility checks between clients and servers. */

/** The schema version of fleet records and stream events. A client rejects a newer version with an error. */
export const fleetSchemaVersion = 1;

/** The first version of proxbox-api that has the HA routes. */
export const minHaRoutesVersion = '0.0.11';
