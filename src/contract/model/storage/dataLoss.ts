import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { guestProfileSchema, guestSetupSchema } from '../guests/guestProfile.ts';
import { backupCopySchema, storageSiteSchema } from './backupCopy.ts';

/** The prediction for a lost storage, backup server or cluster. */

/** The outcomes for a guest, worst first. */
export const lossOutcomes = [
  'lost',
  'partlyRestorable',
  'needsKey',
  'unknown',
  'unprotected',
  'restorable',
  'protected',
] as const;

export const guestLossSchema = lazyObject(() => ({
  cluster: z.string(),
  vmid: z.number(),
  kind: openEnum(['qemu', 'lxc']),
  name: lenientText,
  node: lenientText,
  isTemplate: z.boolean().optional().catch(undefined).describe('Present only for a template.'),
  outcome: openEnum([
    'lost',
    'partlyRestorable',
    'needsKey',
    'unprotected',
    'restorable',
    'protected',
  ]).describe(
    '`partlyRestorable`: the source lacks a lost disk. `needsKey`: only with a key that no other cluster has. `unprotected` and `protected`: the guest is intact, without or with a remaining backup.',
  ),
  source: backupCopySchema
    .nullable()
    .catch(null)
    .describe('The remaining place with the newest usable backup that holds the most lost disks.'),
  newerSource: backupCopySchema
    .optional()
    .catch(undefined)
    .describe('A place with a newer backup that needs a key, lacks a disk or is in doubt.'),
  replica: z
    .object({ node: z.string(), syncedAtMs: z.number() })
    .nullable()
    .catch(null)
    .default(null)
    .describe('Set instead of `source` if a replica is the better source.'),
  lostDisks: lenientRows(z.object({ key: z.string(), sizeBytes: lenientNumber })).describe(
    'The lost disks that the source does not hold.',
  ),
  profile: guestProfileSchema
    .optional()
    .catch(undefined)
    .describe('The last known configuration, unless the guest is intact.'),
  setup: guestSetupSchema
    .optional()
    .catch(undefined)
    .describe('The last known size, pool and HA settings, unless the guest is intact.'),
  recoveredAs: z
    .object({ cluster: z.string(), vmid: z.number() })
    .optional()
    .catch(undefined)
    .describe('The copy that a recovery has restored. `notes` names it too.'),
  lostMs: lenientNumber.describe('The period of changes that a restore loses, in milliseconds.'),
  notes: z.array(z.string()).catch([]).describe('Whole sentences.'),
}));
export type GuestLoss = z.infer<typeof guestLossSchema>;

/** A prediction for all affected guests. */
export const dataLossSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  guests: lenientRows(guestLossSchema).describe('The affected guests, worst first.'),
  isComplete: z.boolean().catch(false).describe('Whether every guest that could be affected is known.'),
  uninspectedCount: z
    .number()
    .optional()
    .catch(undefined)
    .describe('How many guests of these clusters have backups that are not inspected yet, if any.'),
  lastKnownAtMs: z
    .number()
    .optional()
    .catch(undefined)
    .describe('Set if the cluster cannot be read: when it was last seen.'),
  storages: lenientRows(storageSiteSchema).describe(
    'The storages that guests are restored from. A synced copy is described as the storage that it would need.',
  ),
  warnings: z.array(z.string()).catch([]).describe('What else is lost with it, as one sentence each.'),
  unknown: z.array(z.string()).catch([]).describe('What the prediction cannot know, as one sentence each.'),
}));
export type DataLoss = z.infer<typeof dataLossSchema>;

/** What is lost: a backup server, a storage of a cluster, a node, or else the whole cluster. */
export interface LossTarget {
  readonly cluster?: string | undefined;
  readonly storage?: string | undefined;
  readonly node?: string | undefined;
  readonly server?: string | undefined;
}
