import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientFlag, lenientNumber, lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';
import { tones } from '../../stateView.ts';
import { wireName } from '../../wireNames.ts';
import { fleetErrorSchema } from '../fleetError.ts';
import { loadTimeframes } from '../loadTimeframe.ts';
import { haResourceSchema, haRuleSchema } from '../placement.ts';
import { guestSchema } from './guest.ts';

/** The details of one guest that are loaded on demand. */

const nullableError = fleetErrorSchema.nullable().catch(null).default(null);

/** A Proxmox task of a guest. */
export const guestTaskSchema = lazyObject(() => ({
  upid: z.string(),
  node: lenientText,
  /** The Proxmox task type (`qmstart`, `hamigrate`, `vzdump`, …). */
  type: z.string(),
  user: lenientText,
  /** The person who started the task through an aggregator. Absent for other tasks, and on older servers. */
  actor: z.string().optional().catch(undefined),
  startSeconds: wireName('startS', lenientNumber),
  endSeconds: wireName('endS', lenientNumber),
  /** `OK`, `WARNINGS: n` or an error text; `null` while it runs. */
  status: lenientText,
}));
export type GuestTask = z.infer<typeof guestTaskSchema>;

/** One point of the load series; `null` is a gap. */
export const loadPointSchema = lazyObject(() => ({
  timeSeconds: wireName('timeS', z.number()),
  cpuRatio: lenientNumber,
  memoryBytes: lenientNumber,
  maxMemoryBytes: lenientNumber,
  /** Older servers omit the four rates. */
  netInBytesPerSecond: lenientNumber.optional(),
  netOutBytesPerSecond: lenientNumber.optional(),
  diskReadBytesPerSecond: lenientNumber.optional(),
  diskWriteBytesPerSecond: lenientNumber.optional(),
}));
export type LoadPoint = z.infer<typeof loadPointSchema>;

/** A snapshot of a guest. Lists are sorted oldest first. */
export const guestSnapshotRowSchema = lazyObject(() => ({
  name: z.string(),
  /** When it was taken, seconds since the epoch. */
  takenAtSeconds: wireName('takenS', lenientNumber),
  description: lenientText,
  /** Whether the snapshot includes the guest's RAM. */
  includesMemory: wireName('withMemory', lenientFlag),
}));
export type GuestSnapshotRow = z.infer<typeof guestSnapshotRowSchema>;

/** A setting that changes with the next start of the guest. */
export const pendingSettingSchema = lazyObject(() => ({
  /** The configuration key, such as `memory`. */
  key: z.string(),
  /** `null` if the setting is not set yet. */
  currentValue: wireName('now', lenientText),
  /** `null` if the setting will be removed. */
  next: lenientText,
}));
export type PendingSetting = z.infer<typeof pendingSettingSchema>;

/** What can slow down a running guest. A value that could not be read is `null`. */
export const guestContentionSchema = lazyObject(() => ({
  cpuPressure: lenientNumber.describe(
    'The share of the last 10 seconds in which it waited for a CPU, from 0 to 1. Proxmox VE 8 does not report pressure.',
  ),
  ioPressure: lenientNumber.describe('The same for I/O.'),
  memoryPressure: lenientNumber.describe('The same for memory.'),
  nodeIoDelay: lenientNumber.describe("The share of its node's CPU time that is spent waiting for I/O."),
  nodeSwapBytes: lenientNumber.describe('The swap space that its node uses.'),
  isNodeBackingUp: lenientFlag.describe('Whether a backup is running on its node.'),
}));
export type GuestContention = z.infer<typeof guestContentionSchema>;

/** The answer to "Why is it slow?". */
export const guestPerformanceSchema = lazyObject(() => ({
  code: z.string().describe('Identifies the kind of finding.'),
  summary: z.string().describe('The strongest evidence and its likely cause, as sentences.'),
  tone: z.enum(tones).catch('unknown').describe('`neutral` if no symptom was found.'),
  neighborVmid: lenientNumber.describe('The busy guest on the same node that the summary names.'),
}));
export type GuestPerformance = z.infer<typeof guestPerformanceSchema>;

/** Body of `GET /fleet/clusters/{cluster}/guests/{vmid}`. Each part has its own error and can fail independently. */
export const guestDetailSchema = lazyObject(() => ({
  serverTimeMs: z.number(),
  cluster: z.string(),
  vmid: z.number(),
  diskRatio: z
    .number()
    .nullish()
    .catch(null)
    .describe('The usage of its fullest file system, if it is reported.'),
  /** `null` if the last known list has no guest with this VMID. */
  guest: guestSchema.nullable().catch(null),
  /** `null` if the guest is not managed by HA, or if `haError` is set. */
  resource: haResourceSchema.nullable().catch(null),
  haError: nullableError,
  /** The HA rules that list the resource. */
  rules: lenientRows(haRuleSchema),
  /**
   * The active configuration as strings, without secrets such as `cipassword` and `sshkeys`. Servers that do not
   * report `pending` include pending changes here.
   */
  config: z.record(z.string(), z.string()).nullable().catch(null),
  configError: nullableError,
  /** `null` if not loaded, or on older servers. */
  pending: lenientRows(pendingSettingSchema).nullable().catch(null).default(null),
  /** The current run state and usage. */
  status: z
    .object({
      status: lenientText,
      uptimeSeconds: wireName('uptimeS', lenientNumber),
      cpuRatio: lenientNumber,
      maxCpu: lenientNumber,
      memoryBytes: lenientNumber,
      maxMemoryBytes: lenientNumber,
      maxDiskBytes: lenientNumber,
    })
    .nullable()
    .catch(null),
  statusError: nullableError,
  /** Absent unless the guest is running, and on older servers. */
  contention: guestContentionSchema.optional().catch(undefined),
  /** Absent unless the guest is running, and before 0.6.0. */
  performance: guestPerformanceSchema.optional().catch(undefined),
  /** `null` if not loaded, or on older servers. */
  snapshots: lenientRows(guestSnapshotRowSchema).nullable().catch(null).default(null),
  snapshotsError: nullableError,
  tasks: lenientRows(guestTaskSchema),
  tasksError: nullableError,
  load: lenientRows(loadPointSchema),
  loadTimeframe: openEnum(loadTimeframes),
  loadError: nullableError,
}));
export type GuestDetail = z.infer<typeof guestDetailSchema>;
