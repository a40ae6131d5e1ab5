import { compareNatural } from '../../base/text.ts';
import type { Ceph } from '../../contract/model/storage/ceph.ts';
import type { Block, ListColumn, ListRow, PageBlock } from '../../contract/pages/page.ts';
import { hasCephStorage } from '../../domain/fleet/cephStorage.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { cephStateMessages } from '../../domain/states/cephStateMessages.ts';
import { healthCheckState } from '../../domain/states/cephStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { cephCards, describePool, markIfStale } from '../haStatus/cephCard.ts';
import { cardSection } from '../haStatus/haCards.ts';
import { cephCardMessages } from '../haStatus/haStatusMessages.ts';
import { columns, lines, section, text } from '../pages/blocks.ts';
import { hasWebInterface, proxmoxLinks } from '../proxmoxUrl.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import { nodeLink } from './recordLinks.ts';

/** Returns a cluster's Ceph health, checks, OSDs and pools, or nothing if it does not use Ceph. */
export function cephBlocks(model: FleetModel, { id, record: { ceph } }: ClusterEntry): PageBlock[] {
  const [card] = cephCards(model, id);
  if (ceph === null || card === undefined) {
    return hasCephStorage(model, id)
      ? [section('ceph', cephCardMessages.ceph(), text(cephStateMessages.healthNotReported()))]
      : [];
  }
  const summary = cardSection(card.title, [card]);
  if (ceph.state !== 'read') return [columns('ceph', summary)];
  const checks = (ceph.status?.checks ?? []).map((check) => [
    { state: markIfStale(model, id, healthCheckState(check)) },
  ]);
  const note = model.staleReason(id) === null ? null : text([{ muted: messages.lastKnown() }]);
  return [
    columns(
      'ceph',
      summary,
      section(
        'osds',
        messages.osds(),
        note,
        osdList(model, id, ceph),
        hasWebInterface(model, id) ? text(proxmoxLinks(id, 'osds')) : null,
      ),
      section('pools', messages.cephPools(), poolList(ceph)),
      checks.length === 0 ? null : section('checks', messages.cephChecks(), lines(checks)),
    ),
  ];
}

function listOrUnknown(
  caption: string,
  headings: readonly ListColumn[],
  rows: readonly ListRow[] | undefined,
): Block {
  if (rows === undefined) return text([{ muted: commonMessages.unknown() }]);
  return rows.length === 0 ? text(commonMessages.none()) : { kind: 'list', caption, columns: headings, rows };
}

function countColumn(title: string): ListColumn {
  return { title, align: 'end', isTitleRequired: true };
}

function osdList(model: FleetModel, clusterId: string, { osds }: Ceph): Block {
  const counts = [messages.osdsUp(), messages.osdsDown(), messages.osdsDraining()].map(countColumn);
  return listOrUnknown(
    messages.osds(),
    [{ title: messages.host() }, { title: messages.deviceClass() }, ...counts],
    osds
      ?.toSorted((a, b) => compareNatural(a.node ?? '', b.node ?? ''))
      .map(({ node, deviceClass, up, down, draining }) => ({
        ...(down === 0 ? {} : { tone: 'warn' }),
        cells: [
          node === null ? commonMessages.unknown() : [nodeLink(model, clusterId, node)],
          nameText(deviceClass ?? ''),
          String(up),
          down === 0 ? '0' : [{ coloredText: String(down), tone: 'warn' }],
          String(draining),
        ],
      })),
  );
}

function poolList({ pools }: Ceph): Block {
  return listOrUnknown(
    messages.cephPools(),
    [{ title: messages.pool() }, { title: messages.redundancy() }, countColumn(messages.pgs())],
    pools?.map((pool) => ({
      cells: [nameText(pool.name), describePool(pool), String(pool.pgCount ?? commonMessages.unknown())],
    })),
  );
}
