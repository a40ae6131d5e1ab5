import { formatAge } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { ReclaimableSpace } from '../../contract/intent/reclaimableSpace.ts';
import type { Block, ListColumn } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { section, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { volumeMessages as messages } from '../text/volumeMessages.ts';
import {
  emptyListText,
  freedText,
  groupCells,
  groupNotes,
  sizeText,
  volumeCells,
  volumeColumns,
  withoutGrouped,
} from '../text/volumeText.ts';

const maxRows = 50;

/** Whether Free Space has anything to offer. */
export function hasReclaimableSpace(list: ReclaimableSpace): boolean {
  return (
    withoutGrouped(list, list.volumes).length + list.snapshots.length > 0 ||
    list.has_guest_backups === true ||
    (list.backup_groups ?? []).some(({ deletable }) => deletable.length > 0)
  );
}

/** Shows what can be deleted from a storage, and why other volumes are not offered. */
export function reclaimableBlocks(
  model: FleetModel,
  storageId: string,
  list: ReclaimableSpace,
  nowMs: number,
): (Block | null)[] {
  const { volumes, snapshots, notes, has_guest_backups: canThin, backup_groups: groups = [] } = list;
  const kept = withoutGrouped(list, list.kept);
  const hasDeletableBackups = groups.some(({ deletable }) => deletable.length > 0);
  const rows = [
    ...withoutGrouped(list, volumes).map((volume) => [
      ...volumeCells(volume, nowMs),
      sizeText(volume.freed_bytes),
    ]),
    ...snapshots.map(({ vmid, name, created_at: createdAt }) => {
      const guest = guestTitle(
        model.guest(model.guestId(model.clusterIdOf(storageId) ?? '', vmid)) ?? { vmid },
      );
      return [
        messages.snapshotOf({ name: plainText(name, 40), guest }),
        messages.oldSnapshot(),
        sizeText(null),
        formatAge(nowMs - createdAt * 1000),
        sizeText(null),
      ];
    }),
  ];
  const summary = joinSentences(volumes.length === 0 ? null : freedText(volumes), ...notes);
  const keptTitle = messages.keptTitle({ count: kept.length });
  const keptRows = kept.map((volume) => [...volumeCells(volume, nowMs), plainText(volume.message, 300)]);
  return [
    rows.length > 0 || hasDeletableBackups
      ? null
      : text(canThin ? messages.onlyBackups() : emptyListText(list)),
    ...table(messages.title(), columnsWith(messages.freedColumn()), rows),
    ...table(
      messages.backupsTitle(),
      groupColumns(),
      groups.map((group) => groupCells(group, nowMs)),
    ),
    ...groupNotes(groups).map((note) => text([{ muted: note }])),
    summary === '' ? null : text([{ muted: summary }]),
    kept.length === 0
      ? null
      : {
          ...section('kept', keptTitle, ...table(keptTitle, columnsWith(messages.reasonColumn()), keptRows)),
          isCollapsed: true,
        },
  ];
}

function columnsWith(lastColumn: string): ListColumn[] {
  return [...volumeColumns(), { title: lastColumn, isTitleRequired: true }];
}

function groupColumns(): ListColumn[] {
  const figures = [messages.countColumn(), messages.sizeColumn(), messages.newestColumn()];
  return [
    { title: commonMessages.guest() },
    ...figures.map((title) => ({ title, isTitleRequired: true })),
    { title: messages.verdictColumn() },
  ];
}

function table(
  caption: string,
  columns: ListColumn[],
  rows: readonly (readonly string[])[],
): (Block | null)[] {
  if (rows.length === 0) return [];
  return [
    {
      kind: 'list',
      caption,
      columns,
      rows: rows.slice(0, maxRows).map((cells) => ({ cells })),
    },
    rows.length > maxRows ? text([{ muted: messages.more({ count: rows.length - maxRows }) }]) : null,
  ];
}
