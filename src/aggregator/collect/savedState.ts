import * as z from 'zod';
import { savedAccessSchema } from './access/accessSubject.ts';
import { savedBackupsSchema } from './backups/backupSubject.ts';
import { reachedLevelsSchema } from './checks/levelTracker.ts';
import { savedGuestsSchema } from './guests/guestSubject.ts';
import { savedLossesSchema } from './guests/lostGuestSubject.ts';
import type { SavedInventory } from './inventory/inventory.ts';
import { savedInventorySchema } from './inventory/inventory.ts';
import { savedNodesSchema } from './nodes/nodeSubject.ts';
import { savedReplicationSchema } from './replication/replicationSubject.ts';
import { savedObstaclesSchema } from './startability/obstacleLedger.ts';
import { savedStorageSchema } from './storage/storageSubject.ts';
import { savedTasksSchema } from './tasks/taskSubject.ts';

/** The observations of a cluster that survive a restart of the aggregator, because Proxmox cannot report them again. */

const fieldsSchema = z.object({
  ...savedAccessSchema.shape,
  ...savedNodesSchema.shape,
  ...savedTasksSchema.shape,
  ...savedGuestsSchema.shape,
  ...savedLossesSchema.shape,
  ...savedStorageSchema.shape,
  ...savedObstaclesSchema.shape,
  ...savedReplicationSchema.shape,
  ...savedBackupsSchema.shape,
  levels: reachedLevelsSchema.catch({}),
  inventory: savedInventorySchema.optional().catch(undefined),
});

/** Versions up to 0.6.0 nested some of the fields. */
const nestedSchema = z.looseObject({
  health: z
    .looseObject({ checks: z.looseObject({}) })
    .optional()
    .catch(undefined),
});

/** Parses the saved state of any version. A missing or damaged field is empty, and does not affect the others. */
export const savedStateSchema = nestedSchema.transform(({ health, ...rest }) => {
  const fields = fieldsSchema.parse({ ...health, ...health?.checks, ...rest });
  return { ...fields, inventory: fields.inventory ?? inferInventory(fields) };
});
export type SavedState = z.infer<typeof savedStateSchema>;

/** Returns the guests that a state mentions. Versions before 0.5.0 saved no inventory. */
function inferInventory({
  running,
  stops,
  missedStarts,
  fullFilesystems,
}: z.infer<typeof fieldsSchema>): SavedInventory {
  const withProblems = [...stops, ...fullFilesystems].map(({ vmid }) => vmid);
  return {
    guests: { listed: [...running, ...missedStarts, ...withProblems], unlisted: [] },
    storages: { listed: [], unlisted: [] },
  };
}
