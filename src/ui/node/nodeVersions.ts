import { compareNatural, plainText } from '../../base/text.ts';
import type { NodePackage, NodeStatus } from '../../contract/model/nodeDetail.ts';
import type { Block, Line, Tile } from '../../contract/page.ts';
import { nameText } from '../../domain/text/labels.ts';
import { tiles } from '../pages/blocks.ts';
import { listContent, type NodeContext, notReported, readingNotices } from './nodeContext.ts';
import { nodePageMessages } from './nodePageMessages.ts';
import { nodeVersionMessages as messages } from './nodeTabMessages.ts';

/** Builds the Versions tab: the running versions, and the packages that `pveversion -v` lists with their updates. */
export function versionBlocks({ reading }: NodeContext): Block[] {
  const [status, packages] = [reading('status'), reading('packages')];
  const value = (version: string | null | undefined): Line =>
    version == null ? notReported : nameText(version);
  const kernel = newerKernel(packages.data ?? [], status.data?.kernel ?? null);
  return [
    tiles(
      'versions',
      { label: nodePageMessages.version(), value: value(status.data?.managerVersion) },
      {
        label: nodePageMessages.kernel(),
        value: value(status.data?.kernel),
        ...(kernel === null
          ? {}
          : { detail: [{ toned: messages.newerKernel({ kernel: nameText(kernel) }), tone: 'warn' }] }),
      },
      { label: messages.bootMode(), value: value(bootMode(status.data)) },
      updatesTile(packages.data),
    ),
    ...(status.problem === packages.problem ? [] : readingNotices(status)),
    ...listContent(packages, messages.empty(), (rows) => [
      {
        kind: 'list',
        caption: messages.packages(),
        columns: [
          { title: messages.package() },
          { title: messages.installed() },
          { title: messages.update(), isTitleRequired: true },
          { title: messages.description(), priority: 3 },
        ],
        // The updates come first. Otherwise Proxmox's order is kept, which starts with the main packages.
        rows: rows
          .toSorted((a, b) => Number(hasUpdate(b)) - Number(hasUpdate(a)))
          .map((row) => ({
            cells: [
              nameText(row.name),
              installedLine(row),
              hasUpdate(row) ? [{ strong: nameText(row.candidateVersion ?? '') }] : '',
              plainText(row.title ?? '', 200),
            ],
          })),
      },
    ]),
  ];
}

function hasUpdate({ installedVersion, candidateVersion }: NodePackage): boolean {
  return installedVersion !== null && candidateVersion !== null && installedVersion !== candidateVersion;
}

function updatesTile(packages: readonly NodePackage[] | null): Tile {
  const label = messages.updates();
  if (packages === null || packages.length === 0) return { label, value: notReported };
  const count = packages.filter(hasUpdate).length;
  return {
    label,
    value: count === 0 ? messages.noUpdates() : messages.updateCount({ count }),
    detail: messages.updatesScope(),
  };
}

function installedLine({ installedVersion, state }: NodePackage): Line {
  if (state === 'NotInstalled' || state === 'ConfigFiles') return [{ quiet: messages.notInstalled() }];
  if (state !== null && state !== 'Installed')
    return [{ toned: messages.incomplete({ state: nameText(state) }), tone: 'warn' }];
  return installedVersion === null ? notReported : nameText(installedVersion);
}

/** Returns the newest installed kernel, if it is newer than the running one. */
function newerKernel(packages: readonly NodePackage[], running: string | null): string | null {
  const newest = packages
    .flatMap(
      ({ name }) => /^(?:pve|proxmox)-kernel-(\d+\.\d+\.\d+-\d+-pve)(?:-signed)?$/.exec(name)?.[1] ?? [],
    )
    .sort(compareNatural)
    .at(-1);
  return newest !== undefined && running !== null && compareNatural(newest, running) > 0 ? newest : null;
}

function bootMode(status: NodeStatus | null): string | null {
  if (status?.bootMode === 'efi')
    return status.isSecureBoot === true ? messages.secureBoot() : messages.efi();
  return status?.bootMode === 'legacy-bios' ? messages.legacyBios() : (status?.bootMode ?? null);
}
