import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { wireName } from '../../wireNames.ts';
import { fleetErrorSchema } from '../fleetError.ts';
import { loadTimeframes } from '../loadTimeframe.ts';
import { clusterStorageSchema } from './storage.ts';
import { storageForecastSchema } from './storageForecast.ts';

/** The details of one storage that are loaded on demand. */

const nullableError = fleetErrorSchema.nullable().catch(null).default(null);

/** A storage's usage at one point in time. `null` is a gap. */
export const storagePointSchema = z.object({
  timeSeconds: wireName('timeS', z.number()),
  usedBytes: lenientNumber,
  totalBytes: lenientNumber,
});
export type StoragePoint = z.infer<typeof storagePointSchema>;

/**
 * The LVM thin pool of a storage. Its disks grow as they are written, and all of them fail when data or metadata
 * space runs out.
 */
export const thinPoolSchema = lazyObject(() => ({
  /** `pve/data`. */
  name: z.string(),
  usedBytes: lenientNumber,
  totalBytes: lenientNumber,
  metadataUsedBytes: lenientNumber,
  metadataTotalBytes: lenientNumber,
}));
export type ThinPool = z.infer<typeof thinPoolSchema>;

/** Body of `GET /fleet/clusters/{cluster}/storages/{storage}`. Each part that could not be read carries its own error. */
export const storageDetailSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  /** `null` when the cluster reports no such storage. */
  storage: clusterStorageSchema.nullable().catch(null),
  usedBytes: lenientNumber,
  totalBytes: lenientNumber,
  statusError: nullableError,
  /** `null` if the storage is not a thin pool, or if the pool could not be loaded. */
  thinPool: thinPoolSchema.nullable().catch(null),
  thinPoolError: nullableError,
  growth: lenientRows(storagePointSchema),
  growthTimeframe: openEnum(loadTimeframes),
  growthError: nullableError,
  /** Independent of the timeframe. Omitted by older servers. */
  forecast: storageForecastSchema.optional().catch(undefined),
  /** The guests with disks on this storage, and the total size of those disks. */
  guests: lenientRows(z.object({ vmid: z.number(), sizeBytes: lenientNumber })),
  /**
   * The number of guests that could have disks here (`totalGuests`), and how many of their configurations have been
   * loaded so far (`loadedGuests`).
   */
  totalGuests: wireName('guestsAsked', z.number().catch(0)),
  loadedGuests: wireName('guestsRead', z.number().catch(0)),
}));
export type StorageDetail = z.infer<typeof storageDetailSchema>;

/** What uses the space of a storage. */
export const storageUsageSchema = lazyObject(() => ({
  consumers: lenientRows(
    z.object({
      content: lenientText.describe('The content type, such as `images`, `backup` or `iso`.'),
      vmid: lenientNumber.describe('The owner. ISO images and templates have none.'),
      count: z.number().describe('The number of volumes.'),
      role: openEnum(['replica', 'leftover', 'newerData'])
        .optional()
        .describe(
          'Present for local disks whose guest is not on this node. `leftover`: no guest or job is known to use them. `newerData`: a failover has left data in them that exists nowhere else.',
        ),
      sizeBytes: z
        .number()
        .describe('Their used space if Proxmox reports it, and otherwise their nominal size.'),
    }),
  ).describe('The volumes that the token may see, grouped by type and owner, largest first.'),
  error: nullableError,
}));
export type StorageUsage = z.infer<typeof storageUsageSchema>;
