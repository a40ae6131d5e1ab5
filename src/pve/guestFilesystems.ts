import * as z from 'zod';
import { plainText } from '../base/text.ts';
import { isJsonObject, parsePveRows, pveNumber, pveText } from './values.ts';

const filesystemSchema = z.object({
  mountpoint: z.string().min(1),
  type: pveText,
  'used-bytes': pveNumber,
  'total-bytes': pveNumber,
});

/** Read-only images are always full, and memory and network file systems are not on the guest's disks. */
const ignoredTypePattern =
  /^(?:squashfs|erofs|cramfs|romfs|iso9660|cd9660|udf|cdfs|(?:dev)?tmpfs|devfs|ramfs|overlay|nfs\d?|cifs|fuse\..*)$/i;

/**
 * Parses the writable file systems in the response of `agent/get-fsinfo`. Old agents report no sizes, and Windows
 * volumes without a mount point, such as its recovery partition, are omitted. Returns `null` if it is malformed.
 */
export function readGuestFilesystems(data: unknown): { mountPoint: string; usedRatio: number }[] | null {
  if (!isJsonObject(data) || !Array.isArray(data.result)) return null;
  return parsePveRows(filesystemSchema, data.result).rows.flatMap(
    ({ mountpoint, type, 'used-bytes': used, 'total-bytes': total }) =>
      used === null || !total || ignoredTypePattern.test(type ?? '') || !/^(?:\/|[a-z]:)/i.test(mountpoint)
        ? []
        : {
            mountPoint: plainText(mountpoint, 80),
            usedRatio: Math.min(1, Math.floor((used / total) * 100) / 100),
          },
  );
}
