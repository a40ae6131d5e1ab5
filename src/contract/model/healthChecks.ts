import * as z from 'zod';
import { lenientRows, lenientText, openEnum } from '../lenient.ts';

/** The results of the aggregator's background checks of a cluster. Times are epoch milliseconds. */

export const checkNames = [
  'backups',
  'zfsPools',
  'zfsErrors',
  'thinPools',
  'smart',
  'systemDisk',
  'guestDisks',
  'locks',
  'clock',
  'services',
  'restarts',
  'credential',
] as const;
export type CheckName = (typeof checkNames)[number];

/** A check that has no current result for some nodes or guests. If it names neither, it applies to the cluster. */
const skippedCheckSchema = z.object({
  check: openEnum(checkNames),
  /** `pending`: it has not run yet. `off`: a setting or the guest's configuration rules it out. */
  cause: openEnum(['pending', 'failed', 'off']),
  reason: z.string(),
  nodes: z.array(z.string()),
  /** The first 100 of `guestCount` guests. */
  vmids: z.array(z.number()),
  guestCount: z.number(),
});
export type SkippedCheck = z.infer<typeof skippedCheckSchema>;

/** The fullest file system of a guest, if it has reached a threshold. */
export const fullFilesystemSchema = z.object({
  vmid: z.number(),
  mountPoint: z.string(),
  usedRatio: z.number(),
  isCritical: z.boolean(),
});
export type FullFilesystem = z.infer<typeof fullFilesystemSchema>;

/** A recent boot of a node that was not shut down first. `count` includes those shortly before it. */
export const uncleanRestartSchema = z.object({
  node: z.string(),
  bootMs: z.number(),
  detectedMs: z.number(),
  count: z.number(),
});
export type UncleanRestart = z.infer<typeof uncleanRestartSchema>;

/** A problem stays listed until its check has run again and found it resolved. */
export const healthChecksSchema = z.object({
  notChecked: lenientRows(skippedCheckSchema),
  fullFilesystems: lenientRows(fullFilesystemSchema),
  /** The guests with a lock that no running task owns. */
  staleLocks: z.array(z.number()).catch([]),
  /** How far a node is ahead of the others. With `node: null`, how far all are ahead of the aggregator. */
  clockOffsets: lenientRows(z.object({ node: z.string().nullable(), seconds: z.number() })),
  stoppedServices: lenientRows(z.object({ node: z.string(), service: z.string() })),
  restarts: lenientRows(uncleanRestartSchema),
  /** The aggregator's tokens and users that have an expiration date. */
  credentials: lenientRows(z.object({ id: z.string(), expiresMs: z.number() })),
  /** The cluster's only node, if no guest was running on it when it was last seen. It survives a restart. */
  idleHost: lenientText,
});
export type HealthChecks = z.infer<typeof healthChecksSchema>;
