import { formatAge, formatBytes, formatNameList } from '../../base/format.ts';
import { groupBy } from '../../base/groupBy.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type {
  BackupGroup,
  DeletableVolume,
  KeptVolume,
  ReclaimableSpace,
} from '../../contract/intent/reclaimableSpace.ts';
import { isOnBackupServer } from '../../contract/intent/reclaimableSpace.ts';
import type { ListColumn } from '../../contract/pages/page.ts';
import { commonMessages } from './commonMessages.ts';
import { volumeMessages as messages } from './volumeMessages.ts';

/** Describes volumes for the storage page, approval requests and `proxbox`. */

type Volume = Pick<
  DeletableVolume,
  'volume' | 'category' | 'size_bytes' | 'created_at' | 'freed_bytes' | 'doubt'
>;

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

/** Returns the rows of a list that no row of a guest stands for. An older server has no such rows. */
export function withoutGrouped<Row extends Volume | KeptVolume>(
  list: ReclaimableSpace,
  rows: readonly Row[],
): Row[] {
  const isGrouped = ({ category }: Row): boolean => list.backup_groups !== undefined && category === 'backup';
  return rows.filter((row) => !isGrouped(row));
}

/** Returns a guest, the number and the size of its backups, the age of the newest, and the verdict. */
export function groupCells(group: BackupGroup, nowMs: number): string[] {
  return [
    guestTitle(group),
    String(group.count),
    sizeText(group.size_bytes),
    group.newest_at === null ? commonMessages.unknown() : formatAge(nowMs - group.newest_at * 1000),
    plainText(group.verdict_text, 60),
  ];
}

/** Returns each reason for keeping backups once, with its guests. */
export function groupNotes(groups: readonly BackupGroup[]): string[] {
  return [...groupBy(groups, ({ message }) => message)].flatMap(([message, own]) =>
    message === null
      ? []
      : messages.groupNote({
          guests: formatNameList(own.map(guestTitle), 3),
          message: plainText(message, 300),
        }),
  );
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
  const doubts = [...new Set(volumes.flatMap(({ doubt }) => doubt ?? []))];
  return joinSentences(
    ...doubts.map((doubt) => plainText(doubt, 400)),
    doubts.length === 0 ? null : messages.doubtLoss(),
    (volumes.every(({ category }) => category.endsWith('_backup')) ? messages.oldBackupsLoss : messages.loss)(
      {
        count: volumes.length,
        volumes: names,
      },
    ),
    volumes.some(({ category }) => category.endsWith('_disk')) ? messages.disksLoss() : null,
    volumes.some(({ category }) => category === 'backup') ? messages.backupsLoss() : null,
    freedText(volumes),
    volumes.some(isOnBackupServer) ? messages.serverFreesLater() : null,
  );
}
