import type { Command } from 'commander';
import { systemClock } from '../../base/clock.ts';
import { formatAge } from '../../base/format.ts';
import { longTimeoutMs } from '../../client/apiCaller.ts';
import { intentRoutes } from '../../contract/intent/intentRoutes.ts';
import type { ReclaimableSpace } from '../../contract/intent/reclaimableSpace.ts';
import { maxRequestVolumes } from '../../contract/intent/reclaimableSpace.ts';
import { validateRetention } from '../../contract/operate/retention.ts';
import { thinningLines } from '../../ui/text/retentionText.ts';
import { retentionViewMessages } from '../../ui/text/retentionViewMessages.ts';
import {
  emptyListText,
  freedText,
  sizeText,
  volumeCells,
  volumeLossWarning,
} from '../../ui/text/volumeText.ts';
import { printNotes, UsageError } from '../commandLine.ts';
import { exitCodes } from '../exitCodes.ts';
import { printRequest } from './approvalCommands.ts';
import { defineCommand, withCluster } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';
import { printResult } from './output.ts';
import { tableLines } from './table.ts';
import { clusterOfNodes } from './targets.ts';

/** The commands that list unused volumes, and request their deletion. */

interface Options {
  readonly node?: string;
  readonly reason?: string;
  readonly oldBackups?: true;
}

function withStorage(command: Command): Command {
  return withCluster(command).argument('<STORAGE>').option('--node <NODE>', messages.storageNodeOption());
}

export const freeSpaceCommand = defineCommand<Options>(
  withStorage,
  async (server, [storage = ''], options) => {
    const { node } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const list = await server.call(intentRoutes.reclaimableSpace, {
      params: { cluster, storage },
      query: { node },
      timeoutMs: longTimeoutMs,
    });
    printResult(options, list, () => describe(list, systemClock.now()));
    if (list.has_guest_backups && !options.json) printNotes(messages.thinHint());
    const isEmpty = list.volumes.length + list.snapshots.length === 0;
    return isEmpty && list.may_hide_volumes ? exitCodes.unknown : exitCodes.ok;
  },
);

export const deleteVolumesCommand = defineCommand<Options>(
  (command) =>
    withStorage(command)
      .argument('<VOLUME...>')
      .option('--old-backups', messages.oldBackupsOption())
      .option('--reason <TEXT>', messages.requestReasonOption()),
  async (server, [storage = '', ...volumes], options) => {
    const { node, reason } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const request = await server.call(intentRoutes.createVolumeRequest, {
      body: { cluster, storage, node, volumes, reason, old_backups: options.oldBackups },
      timeoutMs: longTimeoutMs,
    });
    printRequest(options, request, [volumeLossWarning(request.volumes ?? [])]);
    return exitCodes.ok;
  },
);

export const thinBackupsCommand = defineCommand<Options>(
  (command) =>
    withStorage(command)
      .argument('<RETENTION>')
      .option('--dry-run', messages.previewOption())
      .option('--reason <TEXT>', messages.requestReasonOption()),
  async (server, [storage = '', thin = ''], options) => {
    const problem = validateRetention(thin);
    if (problem !== null) throw new UsageError(problem);
    const { node, reason } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const all = await server.call(intentRoutes.reclaimableSpace, {
      params: { cluster, storage },
      query: { node, thin },
      timeoutMs: longTimeoutMs,
    });
    const isOld = ({ category }: { readonly category: string }): boolean => category === 'old_backup';
    const list = { ...all, volumes: all.volumes.filter(isOld), kept: all.kept.filter(isOld), snapshots: [] };
    if (options.dryRun || list.volumes.length === 0) {
      printResult(options, list, () => describeThinning(list, systemClock.now()));
      return list.thinned === undefined ? exitCodes.unknown : exitCodes.ok;
    }
    const volumes = list.volumes.slice(0, maxRequestVolumes).map(({ volume }) => volume);
    const request = await server.call(intentRoutes.createVolumeRequest, {
      body: { cluster, storage, node, volumes, reason, old_backups: true },
      timeoutMs: longTimeoutMs,
    });
    printRequest(options, request, [...thinningLines(list), volumeLossWarning(request.volumes ?? [])]);
    if (list.volumes.length > volumes.length)
      printNotes(retentionViewMessages.partOfThinning({ max: maxRequestVolumes }));
    return exitCodes.ok;
  },
);

function describeThinning(list: ReclaimableSpace, nowMs: number): string[] {
  const { volumes, kept, notes } = list;
  return [
    ...tableLines(
      messages.volumeColumns(),
      volumes.map((row) => [...volumeCells(row, nowMs), sizeText(row.freed_bytes)]),
      null,
    ),
    ...tableLines(
      messages.keptVolumeColumns(),
      kept.map((row) => [...volumeCells(row, nowMs), row.message]),
      null,
    ),
    ...thinningLines(list),
    volumes.length === 0 ? retentionViewMessages.nothingToThin() : freedText(volumes),
    ...notes,
  ];
}

/** No table is fitted to the terminal, because a shortened ID or command cannot be copied. */
function describe(list: ReclaimableSpace, nowMs: number): string[] {
  const { volumes, snapshots, kept, notes } = list;
  const paragraphs = [
    tableLines(
      messages.volumeColumns(),
      volumes.map((volume) => [...volumeCells(volume, nowMs), sizeText(volume.freed_bytes)]),
      null,
    ),
    volumes.length + snapshots.length === 0 ? [emptyListText(list)] : [],
    [
      ...(volumes.length === 0 ? [] : [freedText(volumes)]),
      ...notes,
      ...(volumes.some((row) => row.missing_privilege === null) ? [messages.deleteVolumesHint()] : []),
    ],
    tableLines(
      messages.rootCommandColumns(),
      volumes.flatMap(({ missing_privilege: privilege, node, command }) =>
        privilege === null || command === null ? [] : [[privilege, node, command]],
      ),
      null,
    ),
    tableLines(
      messages.oldSnapshotColumns(),
      snapshots.map(({ name, vmid, created_at: at }) => [name, vmid, formatAge(nowMs - at * 1000)]),
      null,
    ),
    tableLines(
      messages.keptVolumeColumns(),
      kept.map((volume) => [...volumeCells(volume, nowMs), volume.message]),
      null,
    ),
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).slice(1);
}
