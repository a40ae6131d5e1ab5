import { formatBytes, formatPercent } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { ClusterStorage } from '../../contract/model/storage.ts';
import { mayHoldDisks, storageWarnRatio } from '../../contract/model/storageRisk.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from './states.ts';

/** From this share on a storage may stop guests at any moment. */
const storageFailRatio = 0.95;

export interface StorageFacts {
  /** Nodes that are lost, or report nothing at all: their silence says nothing about the storage. */
  readonly lostNodes: ReadonlySet<string>;
  /** Nodes that have just started and may not have looked at their storages yet. */
  readonly newNodes: ReadonlySet<string>;
}

/** How full a storage is, and whether its nodes can use it. */
export function storageState(storage: ClusterStorage, { lostNodes, newNodes }: StorageFacts): StateView {
  const { nodes, silentNodes, usedRatio } = storage;
  if (nodes.length > 0 && nodes.every((node) => lostNodes.has(node)))
    return notReportedState(nodes.length === 1 ? 'Its node is lost.' : 'The nodes that have it are lost.');
  if (usedRatio !== null && usedRatio >= storageWarnRatio)
    return stateView(
      `${formatPercent(usedRatio)} full`,
      usedRatio >= storageFailRatio ? 'fail' : 'warn',
      'database',
      `${usedRatio >= 1 ? 'With nothing free' : 'Once nothing is free'}, ${mayHoldDisks(storage) ? 'VMs on it freeze at their next write and containers get write errors' : 'backups and uploads to it fail'}.`,
      'Free space or extend it: remove old snapshots, backups and unused disks.',
    );
  const silent = silentNodes.filter((node) => !lostNodes.has(node));
  const away = silent.filter((node) => !newNodes.has(node));
  const names = plainText((away.length > 0 ? away : silent).join(', '), 80);
  if (away.length > 0)
    return stateView(
      // The node of one that is not shared stands in its name already.
      storage.node === null ? `not available on ${names}` : 'not available',
      'warn',
      'debug-disconnect',
      'Proxmox reports nothing of a storage that a node cannot reach. Guests with disks there may freeze, and backups to it fail.',
      'Look on that node with "pvesm status", and at the server behind it.',
    );
  if (silent.length > 0) return notReportedState(`${names} has just started and has not reported it yet.`);
  if (usedRatio === null) return notReportedState('How full it is was not reported.');
  return stateView(`${formatPercent(usedRatio)} used`, 'calm', 'database', 'Its nodes can use it.');
}

/** "312 GiB free of 1.8 TiB"; `null` when not reported. */
export function freeText({
  usedRatio,
  maxBytes,
}: Pick<ClusterStorage, 'usedRatio' | 'maxBytes'>): string | null {
  if (maxBytes === null) return null;
  if (usedRatio === null) return `of ${formatBytes(maxBytes)}`;
  return `${formatBytes(maxBytes * (1 - usedRatio))} free of ${formatBytes(maxBytes)}`;
}
