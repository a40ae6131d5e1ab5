import { formatAge, formatBytes, formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type {
  DeletableVolume,
  KeptVolume,
  ReclaimableSpace,
} from '../../contract/intent/reclaimableSpace.ts';
import { isOnBackupServer } from '../../contract/intent/reclaimableSpace.ts';
import type { ListColumn } from '../../contract/page.ts';
import { commonMessages } from './commonMessages.ts';
import { volumeMessages as messages } from './volumeMessages.ts';

/** Describes volumes for the storage page, approval requests and `proxbox`. */

type Volume = Pick<DeletableVolume, 'volume' | 'category' | 'size_bytes' | 'created_at' | 'freed_bytes'>;

/** Explains a list that offers nothing to delete. */
export function emptyListText(list: ReclaimableSpace): string {
  return list.may_hide_volumes ? messages.notListed() : messages.nothing();
}

/** Returns the headings of {@link volumeCells}. */
export function volumeColumns(): ListColumn[] {
  return [
    { title: messages.volumeColumn() },
    { title: commonMessages.type() },
    { title: messages.sizeColumn(), isTitleRequired: true },
    { title: messages.ageColumn(), isTitleRequired: true },
  ];
}

/** Returns a volume's ID, type, size and age. */
export function volumeCells(row: Volume | KeptVolume, nowMs: number): string[] {
  return [
    plainText(row.volume, 400),
    typeText(row),
    sizeText(row.size_bytes),
    row.created_at === null ? commonMessages.unknown() : formatAge(nowMs - row.created_at * 1000),
  ];
}

/** The guest of a kept backup may not be deleted, and a kept replica may not be left over. */
function typeText(row: Volume | KeptVolume): string {
  if ('code' in row && row.category.endsWith('backup')) return messages.keptBackup();
  return 'code' in row && row.category === 'replica' ? messages.keptReplica() : messages[row.category]();
}

/** Formats a size that may be unknown. */
export function sizeText(bytes: number | null): string {
  return bytes === null ? commonMessages.unknown() : formatBytes(bytes);
}

/** Says how much space deleting these volumes frees, or that this is unknown. */
export function freedText(volumes: readonly Volume[]): string {
  const total = (key: 'freed_bytes' | 'size_bytes'): string =>
    formatBytes(volumes.reduce((sum, volume) => sum + (volume[key] ?? 0), 0));
  return volumes.some(({ freed_bytes: bytes }) => bytes === null)
    ? messages.freesUnknown({ size: total('size_bytes') })
    : messages.frees({ count: volumes.length, size: total('freed_bytes') });
}

/** Says what deleting these volumes destroys and frees. */
export function volumeLossWarning(volumes: readonly Volume[]): string {
  const names = formatNameList(
    volumes.map(({ volume }) => plainText(volume, 120)),
    3,
  );
  return joinSentences(
    (volumes.every(({ category }) => category === 'old_backup') ? messages.oldBackupsLoss : messages.loss)({
      count: volumes.length,
      volumes: names,
    }),
    volumes.some(({ category }) => category.endsWith('_disk')) ? messages.disksLoss() : null,
    volumes.some(({ category }) => category === 'backup') ? messages.backupsLoss() : null,
    freedText(volumes),
    volumes.some(isOnBackupServer) ? messages.serverFreesLater() : null,
  );
}
