import { createHash } from 'node:crypto';
import * as z from 'zod';
import type { GuestProfile } from '../../../contract/model/guests/guestProfile.ts';
import { lenientRows } from '../../../contract/schemas/lenient.ts';
import { guestIdentitySchema } from '../../../pve/guestIdentity.ts';

/** The stored form of the inspections of backups. It holds IDs and disks, but no other part of a configuration. */

const diskSchema = z.object({
  key: z.string(),
  volume: z.string().nullable(),
  sizeBytes: z.number().nullable(),
});

const ids = z.array(z.string()).readonly();

const subjectSchema = z
  .object({
    identity: guestIdentitySchema,
    idChanges: z
      .array(
        z.object({
          before: ids,
          after: ids.nullable(),
          seenAtMs: z.number().optional(),
          atMs: z.number().optional(),
        }),
      )
      .readonly()
      .optional(),
    /** Saved instead of the changes before version 0.9.0. */
    formerIds: ids.optional(),
    disks: z
      .array(
        diskSchema.extend({
          volume: z.string(),
          role: z.enum(['data', 'efi', 'tpm', 'cloudInit', 'cdrom', 'unused', 'memoryState']),
          isBackedUp: z.boolean(),
        }),
      )
      .readonly(),
  })
  .transform(({ identity, disks, idChanges, formerIds = [] }) => ({
    identity,
    disks,
    idChanges: idChanges ?? [{ before: formerIds, after: null }],
  }));
const contentSchema = z.union([
  z.object({ identity: guestIdentitySchema, disks: z.array(diskSchema).readonly() }),
  z.enum(['damaged', 'unreadable', 'unsupported']),
]);

export const savedInspectionsSchema = lenientRows(
  z.object({
    vmid: z.number(),
    subject: subjectSchema,
    /** By volume ID. */
    contents: z.array(z.tuple([z.string(), contentSchema])),
    signature: z.string(),
    profileHash: z.string(),
    inspectedAtMs: z.number(),
    maxAgeMs: z.number(),
  }),
);
export type SavedInspection = z.infer<typeof savedInspectionsSchema>[number];

/** Returns a value that changes with a guest's disks, MAC addresses and time of creation. */
export function hashProfile(profile: GuestProfile): string {
  return createHash('sha256').update(JSON.stringify(profile)).digest('base64');
}
