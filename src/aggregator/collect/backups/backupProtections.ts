import * as z from 'zod';
import { parseRows } from '../../../contract/schemas/lenient.ts';
import type { BackupInventoryRepository } from '../../store/repositories/backupInventoryRepository.ts';
import { type NewestBackup, newestBackupSchema } from './ownership.ts';

/** The protections that Proxbox has set without a click. Only these may it remove again. */

const protectionSchema = newestBackupSchema.omit({ isProtected: true }).extend({
  cluster: z.string(),
  /** `declined`: a person has removed the protection, so the guest gets no further one on that storage. */
  state: z.enum(['protecting', 'held', 'releasing', 'failed', 'declined']),
  /** The run and the step of the last change, and when it began. */
  runUuid: z.string(),
  stepIndex: z.number(),
  atMs: z.number(),
  /** Whether the guest had no such protection before. Only that one is announced. */
  isFirst: z.boolean(),
  error: z.string().optional(),
});
export type BackupProtection = z.infer<typeof protectionSchema>;

const subject = 'protections';

/** Returns the protections of all clusters. Rejects if the store fails. */
export async function loadProtections(
  repository: Pick<BackupInventoryRepository, 'load'>,
): Promise<BackupProtection[]> {
  return parseRows(protectionSchema, (await repository.load(subject))?.value).rows;
}

/** Replaces the protections of all clusters. Rejects if the store fails. */
export function saveProtections(
  repository: BackupInventoryRepository,
  protections: readonly BackupProtection[],
  nowMs: number,
): Promise<void> {
  return repository.save(subject, nowMs, JSON.stringify(protections));
}

type Series = Pick<NewestBackup, 'vmid' | 'storage' | 'guestKey'>;

/** Whether two rows concern the backups of the same guest on the same storage. */
export function isSameSeries(a: Series, b: Series): boolean {
  return a.vmid === b.vmid && a.storage === b.storage && a.guestKey === b.guestKey;
}
