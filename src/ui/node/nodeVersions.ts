import { plainText } from '../../base/text.ts';
import type { NodePackage, NodeStatus } from '../../contract/model/nodeDetail.ts';
import type { PendingUpdate } from '../../contract/model/updateStatus.ts';
import type { Block, Line, ListBlock, Tile } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { nameText } from '../../domain/text/labels.ts';
import { section, text, tiles } from '../pages/blocks.ts';
import { updateMessages } from '../updates/updateMessages.ts';
import { newerVersionIn } from '../updates/updateStates.ts';
import type { UpdateStatusPoller } from '../updates/updateStatusPoller.ts';
import { toNodeView } from '../updates/updateTables.ts';
import { listContent, type NodeContext, notReported, partNotices, stateLine } from './nodeContext.ts';
import { nodePageMessages } from './nodePageMessages.ts';
import { nodeVersionMessages as messages } from './nodeTabMessages.ts';

/** Builds the Versions tab: the running versions, the update status, and the packages that `pveversion -v` lists. */
export function versionBlocks(
  { entry, node, isOutdated, partResult }: NodeContext,
  updates: UpdateStatusPoller,
): Block[] {
  const status = partResult('status');
  const packages = partResult('packages');
  const cluster = updates.resultOf(entry);
  const nodeUpdates = cluster?.status.nodes.find(({ node: name }) => name === node.name);
  const view = cluster === null || nodeUpdates === undefined ? null : toNodeView(nodeUpdates, cluster);
  const value = (version: string | null | undefined): Line =>
    version == null ? notReported : nameText(version);
  const versionTile = (
    label: string,
    component: 'manager' | 'kernel',
    version: string | null = null,
  ): Tile => {
    const newerVersion = cluster === null ? null : newerVersionIn(cluster.status, component, version);
    const detail =
      newerVersion === null ? {} : { detail: updateMessages.newestInCluster({ version: newerVersion }) };
    return { label, value: value(version), ...detail };
  };
  const stateTile = (label: string, state: StateView | undefined): Tile => ({
    label,
    value: state === undefined ? notReported : stateLine(state, isOutdated),
  });
  // If both reads failed, the cause is usually the same, so show the error only above the package list.
  const explanations =
    view === null || (nodeUpdates?.error != null && packages.errorText !== null)
      ? []
      : [view.reboot, view.pending].filter(({ tone }) => tone !== 'ok').map(({ explanation }) => explanation);
  return [
    tiles(
      'versions',
      versionTile(nodePageMessages.version(), 'manager', status.data?.managerVersion),
      versionTile(nodePageMessages.kernel(), 'kernel', status.data?.kernel),
      stateTile(updateMessages.title(), view?.pending),
      stateTile(updateMessages.reboot(), view?.reboot),
      { label: messages.bootMode(), value: value(bootMode(status.data)) },
    ),
    ...[...new Set(explanations)].map(text),
    ...(status.errorText === packages.errorText ? [] : partNotices(status)),
    ...(packages.errorText === null ? updates.notices() : []),
    ...(nodeUpdates === undefined || nodeUpdates.pending.length === 0
      ? []
      : [section('pending', updateMessages.pendingUpdates(), pendingList(nodeUpdates.pending))]),
    ...listContent(packages, messages.empty(), (rows) => [
      section('packages', messages.packages(), packageList(rows)),
    ]),
  ];
}

function pendingList(updates: readonly PendingUpdate[]): ListBlock {
  return {
    kind: 'list',
    caption: updateMessages.pendingUpdates(),
    columns: [
      { title: messages.package() },
      { title: messages.installed(), isTitleRequired: true },
      { title: messages.update(), isTitleRequired: true },
    ],
    rows: updates.map(({ name, installedVersion, candidateVersion }) => ({
      cells: [
        nameText(name),
        installedVersion === null ? [{ muted: messages.notInstalled() }] : nameText(installedVersion),
        candidateVersion === null ? notReported : nameText(candidateVersion),
      ],
    })),
  };
}

function packageList(packages: readonly NodePackage[]): ListBlock {
  return {
    kind: 'list',
    caption: messages.packages(),
    columns: [
      { title: messages.package() },
      { title: messages.installed() },
      { title: messages.description(), priority: 3 },
    ],
    rows: packages.map((row) => ({
      cells: [nameText(row.name), installedLine(row), plainText(row.title ?? '', 200)],
    })),
  };
}

function installedLine({ installedVersion, state }: NodePackage): Line {
  if (state === 'NotInstalled' || state === 'ConfigFiles') return [{ muted: messages.notInstalled() }];
  if (state !== null && state !== 'Installed')
    return [{ coloredText: messages.incomplete({ state: nameText(state) }), tone: 'warn' }];
  return installedVersion === null ? notReported : nameText(installedVersion);
}

function bootMode(status: NodeStatus | null): string | null {
  if (status?.bootMode === 'efi')
    return status.isSecureBoot === true ? messages.secureBoot() : messages.efi();
  return status?.bootMode === 'legacy-bios' ? messages.legacyBios() : (status?.bootMode ?? null);
}
