import * as z from 'zod';
import { pveNumber, pveText } from './values.ts';

/** Parses a disk's SMART data, and finds the defects that do not affect SMART's own verdict. */

const attributeSchema = z.object({ name: z.string(), value: pveNumber, threshold: pveNumber, raw: pveText });
export type SmartAttribute = z.infer<typeof attributeSchema>;

const reportSchema = z.object({
  type: z.string(),
  attributes: z.array(attributeSchema).optional(),
  text: pveText,
});
/** ATA disks report attributes. NVMe and SCSI disks report a text. */
export type SmartReport = z.infer<typeof reportSchema>;

/** Parses `/nodes/{node}/disks/smart`. Returns `null` if `smartctl` failed. */
export function parseSmartReport(data: unknown): SmartReport | null {
  const report = reportSchema.safeParse(data).data;
  if (report === undefined) return null;
  const isComplete =
    report.type === 'ata' ? report.attributes?.every(({ raw }) => raw !== null) : report.text !== null;
  return isComplete ? report : null;
}

/** Returns the number at the start of an attribute's raw value, or `NaN`. */
export function rawCount(attribute: SmartAttribute | undefined): number {
  return Number(/^(?:0x[\da-f]+|\d+)/.exec(attribute?.raw ?? '')?.[0]);
}

export interface DiskDefect {
  readonly kind: keyof typeof minCounts;
  readonly count: number;
}

/** Healthy SSDs often report one pending sector for a while, and a power failure can cause a few media errors. */
const minCounts = { unreadableSectors: 2, reallocatedSectors: 100, mediaErrors: 10 };
/** A larger raw value is several numbers packed into one. */
const maxCount = 1e9;

/** Returns the most serious defect of a disk, or `null` if it has none. */
export function findDefect({ attributes = [], text }: SmartReport, isHardDisk: boolean): DiskDefect | null {
  const pending = attributes.find(({ name }) => name === 'Current_Pending_Sector');
  const reallocated = attributes.find(({ name }) => name === 'Reallocated_Sector_Ct');
  const uncorrectable = attributes.find(({ name }) =>
    /^(?:Uncorrectable_Error_Cnt|Reported_Uncorrect)$/.test(name),
  );
  // Proxmox reports no type for a hard disk behind USB, or without a rotation rate.
  const hasHeads = isHardDisk || attributes.some(({ name }) => name === 'Seek_Error_Rate');
  // An SSD retires thousands of sectors with one block, so its own rating must confirm the count.
  const isConfirmed = hasHeads || (reallocated?.value ?? 100) <= 50;
  const grownDefects = /^Elements in grown defect list: *(\d+)/m.exec(text ?? '')?.[1];
  const mediaErrors = /^Media and Data Integrity Errors:(.*)$/m.exec(text ?? '')?.[1] ?? '';
  const defects: DiskDefect[] = [
    { kind: 'unreadableSectors', count: rawCount(pending) },
    { kind: 'reallocatedSectors', count: isConfirmed ? rawCount(reallocated) : 0 },
    { kind: 'reallocatedSectors', count: Number(grownDefects) },
    // Failed reads count only if the SSD has also used up some of its spare blocks.
    {
      kind: 'mediaErrors',
      count:
        !hasHeads && rawCount(reallocated) > 0 && (reallocated?.value ?? 100) < 100
          ? rawCount(uncorrectable)
          : 0,
    },
    { kind: 'mediaErrors', count: Number(mediaErrors.replace(/\D/g, '')) },
  ];
  return defects.find(({ kind, count }) => count >= minCounts[kind] && count < maxCount) ?? null;
}
