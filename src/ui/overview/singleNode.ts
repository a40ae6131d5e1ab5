import { formatAge, formatBytes, formatPercent } from '../../base/format.ts';
import { compareNatural } from '../../base/text.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import type { PageHead, Span, Tile } from '../../contract/pages/page.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { isProblemTone, notReportedState } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { createMenus, healthState } from '../cluster/clusterHeader.ts';
import { loadTiles } from '../cluster/clusterTiles.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { pageButton } from '../pages/blocks.ts';
import { readOnlyState } from '../pages/readOnlyState.ts';
import { usageBar } from '../pages/usageSpans.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { updateMessages } from '../updates/updateMessages.ts';
import type { ClusterRow } from './clusterRow.ts';
import { backupTile, guestsTile } from './fleetTotals.ts';
import { overviewMessages } from './overviewMessages.ts';

/** The header and the tiles of the Overview of one standalone node. */

const maxStorageTiles = 4;

/** Returns the node's name, health and actions. */
export function singleNodeHeader(
  model: FleetModel,
  { entry, context, name }: ClusterRow,
): Omit<PageHead, 'banners' | 'summary'> {
  const [id = entry.id] = model.index(entry.id).ids.node;
  const seconds = context.staleReason === null ? model.node(id)?.uptimeSeconds : null;
  return {
    tab: overviewMessages.title(),
    title: name,
    subtitle: '',
    state: [
      { state: healthState(model, entry, context) },
      ' ',
      ...(seconds ? [{ muted: overviewMessages.uptime({ age: formatAge(seconds * 1000) }) }, ' '] : []),
      { state: context.freshness },
      ' ',
      ...readOnlyState(model, entry.id),
    ],
    buttons: entry.record.onlyMyGuests
      ? []
      : [
          { label: overviewMessages.shell(), action: { kind: 'console', id } },
          { label: overviewMessages.nodeDetails(), action: { kind: 'open', id } },
          pageButton('updates', updateMessages.title()),
        ],
    menus: createMenus(entry),
    record: id,
    menuTags: menuTags(model, id),
  };
}

/** Returns the node's guests, load, storages and backups. */
export function singleNodeTiles(model: FleetModel, row: ClusterRow): Tile[] {
  if (row.entry.record.onlyMyGuests) return [guestsTile([row], row.uncounted.guests)];
  return [
    guestsTile([row], row.uncounted.guests),
    ...loadTiles(model, row),
    ...storageTiles(model, row),
    backupTile([row]),
  ];
}

/** Shows the fullest storages, in the order of their names. */
function storageTiles(model: FleetModel, { entry }: ClusterRow): Tile[] {
  const storages = [...model.index(entry.id).ids.storage]
    .flatMap((id) => {
      const record = model.storage(id);
      return record === undefined ? [] : { id, record };
    })
    .sort((a, b) => (b.record.usedRatio ?? 1) - (a.record.usedRatio ?? 1));
  const shown = storages
    .slice(0, storages.length > maxStorageTiles ? maxStorageTiles - 1 : undefined)
    .sort((a, b) => compareNatural(a.record.name, b.record.name));
  const others: Tile = {
    label: overviewMessages.moreStorages(),
    value: [
      {
        link: String(storages.length - shown.length),
        action: { kind: 'open', id: entry.id, tab: 'storage' },
      },
    ],
  };
  return [
    ...shown.map(({ id, record }) => storageTile(model, id, record)),
    ...(shown.length < storages.length ? [others] : []),
  ];
}

function storageTile(model: FleetModel, id: string, { name, usedRatio, maxBytes }: ClusterStorage): Tile {
  const state = displayedState(model, id) ?? notReportedState();
  const tone = isProblemTone(state.tone) ? state.tone : null;
  const link = (coloredText: string): Span => ({
    coloredText,
    tone: tone ?? 'neutral',
    hint: state.explanation,
    action: { kind: 'open', id },
  });
  const label = nameText(name);
  if (usedRatio === null || maxBytes === null || state.tone === 'unknown')
    return { label, value: [link(commonMessages.unknown())], detail: state.shortLabel };
  return {
    label,
    value: [link(formatPercent(usedRatio)), usageBar(usedRatio, tone)],
    detail: tone === null ? overviewMessages.ofTotal({ total: formatBytes(maxBytes) }) : state.shortLabel,
  };
}
