import type { Command } from 'commander';
import { systemClock } from '../../../base/clock.ts';
import { formatAge } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { longTimeoutMs, readServerFeature } from '../../../client/apiCaller.ts';
import type { VolumeRequestInput } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type {
  DeletableVolume,
  KeptVolume,
  ReclaimableSpace,
} from '../../../contract/intent/reclaimableSpace.ts';
import {
  deletableBackupsOf,
  maxRequestVolumes,
  requestOptionsFor,
} from '../../../contract/intent/reclaimableSpace.ts';
import { validateRetention } from '../../../contract/operate/retention.ts';
import { thinningLines } from '../../../ui/text/retentionText.ts';
import { retentionViewMessages } from '../../../ui/text/retentionViewMessages.ts';
import {
  emptyListText,
  freedText,
  groupCells,
  groupNotes,
  sizeText,
  volumeCells,
  volumeLossWarning,
  withoutGrouped,
} from '../../../ui/text/volumeText.ts';
import { CommandError, printNotes, UsageError, wrapWords } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { finishRequest, printExecution, printRequest } from '../approvals/approvalCommands.ts';
import { finishesAtOnce } from '../approvals/selfApproval.ts';
import {
  type CommonOptions,
  defineCommand,
  withCluster,
  withSelfApprove,
} from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { tableLines, terminalWidth } from '../common/table.ts';
import { clusterOfNodes } from '../common/targets.ts';

/** The commands that list unused volumes, and request their deletion. */

interface Options {
  readonly node?: string;
  readonly reason?: string;
  readonly oldBackups?: true;
  readonly unknownOwner?: true;
  readonly volumes?: true;
}

function withStorage(command: Command): Command {
  return withCluster(command).argument('<STORAGE>').option('--node <NODE>', messages.storageNodeOption());
}

export const freeSpaceCommand = defineCommand<Options>(
  (command) => withStorage(command).option('--volumes', messages.volumesOption()),
  async (server, [storage = ''], options) => {
    const { node } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const list = await server.call(intentRoutes.reclaimableSpace, {
      params: { cluster, storage },
      query: { node },
      timeoutMs: longTimeoutMs,
    });
    const width = options.volumes ? null : terminalWidth();
    printResult(options, list, () => describeSpace(list, systemClock.now(), width));
    const offersDoubtful = list.optional_volumes?.some(({ doubt }) => doubt !== undefined);
    const hints = [
      offersDoubtful && messages.unknownOwnerHint(),
      list.has_guest_backups && messages.thinHint(),
    ];
    if (!options.json)
      printNotes(
        ...wrapAll(
          hints.flatMap((hint) => hint || []),
          width,
        ),
      );
    const isEmpty = list.volumes.length + list.snapshots.length === 0;
    return isEmpty && list.may_hide_volumes ? exitCodes.unknown : exitCodes.ok;
  },
);

export const deleteVolumesCommand = defineCommand<Options>(
  (command) =>
    withSelfApprove(withStorage(command))
      .argument('<VOLUME...>')
      .option('--old-backups', messages.oldBackupsOption())
      .option('--unknown-owner', messages.unknownOwnerOption())
      .option('--reason <TEXT>', messages.requestReasonOption()),
  async (server, [storage = '', ...volumes], options) => {
    const { node, reason } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    if (options.unknownOwner && !(await readServerFeature(server.call, 'unknownOwner')))
      throw new CommandError(messages.backupGroupsUnsupported({ origin: server.origin }));
    const accepted = { old_backups: options.oldBackups, unknown_owner: options.unknownOwner };
    return requestVolumes(server, { cluster, storage, node, volumes, reason, ...accepted }, options);
  },
);

/** Requests the deletion of the backups in some rows of `free-space`. */
export const deleteBackupsCommand = defineCommand<Options>(
  (command) =>
    withSelfApprove(withStorage(command))
      .argument('<GUEST...>', messages.backupGuestArgument())
      .option('--unknown-owner', messages.unknownOwnerOption())
      .option('--reason <TEXT>', messages.requestReasonOption()),
  async (server, [storage = '', ...guests], options) => {
    const { node, reason } = options;
    const cluster = await clusterOfNodes(server, node === undefined ? [] : [node], options.cluster);
    const list = await server.call(intentRoutes.reclaimableSpace, {
      params: { cluster, storage },
      query: { node },
      timeoutMs: longTimeoutMs,
    });
    if (list.backup_groups === undefined)
      throw new CommandError(messages.backupGroupsUnsupported({ origin: server.origin }));
    const all = [...new Set(guests.flatMap((guest) => selectBackups(list, guest, options)))];
    const chosen = all.slice(0, maxRequestVolumes);
    const volumes = chosen.map(({ volume }) => volume);
    if (all.length > chosen.length) printNotes(messages.partOfBackups({ max: maxRequestVolumes }));
    return requestVolumes(
      server,
      { cluster, storage, node, volumes, reason, ...requestOptionsFor(chosen) },
      options,
    );
  },
);

/** Returns the deletable backups of the rows with a VMID or a name. @throws CommandError */
function selectBackups(list: ReclaimableSpace, guest: string, { unknownOwner }: Options): DeletableVolume[] {
  const rows = list.backup_groups?.filter(({ vmid, name }) => guest === String(vmid) || guest === name) ?? [];
  const deletable = rows.flatMap((row) => deletableBackupsOf(list, row));
  const accepted = deletable.filter(({ doubt }) => unknownOwner || doubt === undefined);
  if (accepted.length > 0) return accepted;
  const [row] = rows;
  const doubt = deletable[0]?.doubt;
  if (row === undefined) throw new CommandError(messages.noBackupsOf({ guest, storage: list.storage }));
  if (doubt !== undefined) throw new CommandError(messages.needsUnknownOwner({ doubt }));
  const reason = row.message ?? messages.backupsInUse();
  throw new CommandError(messages.backupsKept({ guest, reason }));
}

export const thinBackupsCommand = defineCommand<Options>(
  (command) =>
    withSelfApprove(withStorage(command))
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
    if (list.volumes.length > volumes.length)
      printNotes(retentionViewMessages.partOfThinning({ max: maxRequestVolumes }));
    const body = { cluster, storage, node, volumes, reason, old_backups: true };
    return requestVolumes(server, body, options, thinningLines(list));
  },
);

/** Creates a request for volumes, and finishes it if the user can and wants to. Returns the exit code. */
async function requestVolumes(
  server: ServerConnection,
  body: VolumeRequestInput & { readonly cluster: string },
  options: CommonOptions,
  details: readonly string[] = [],
): Promise<number> {
  const isAtOnce = await finishesAtOnce(server, body.cluster, options);
  const request = await server.call(intentRoutes.createVolumeRequest, { body, timeoutMs: longTimeoutMs });
  if (isAtOnce) {
    printNotes(...details);
    return printExecution(options, await finishRequest(server, request, options));
  }
  printRequest(options, request, [...details, volumeLossWarning(request.volumes ?? [])]);
  return exitCodes.ok;
}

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

function wrapAll(lines: readonly string[], width: number | null): string[] {
  return lines.flatMap((line) => (width === null ? line : wrapWords(line, width)));
}

/**
 * Lists backups by guest if a terminal's width is given, and else by volume. The other tables are never fitted, because
 * a shortened ID or command cannot be copied.
 */
function describeSpace(list: ReclaimableSpace, nowMs: number, width: number | null): string[] {
  const { volumes, snapshots, notes } = list;
  const groups = width === null ? [] : (list.backup_groups ?? []);
  const [listed, kept] =
    width === null ? [volumes, list.kept] : [withoutGrouped(list, volumes), withoutGrouped(list, list.kept)];
  const deletable = groups.filter((group) => group.deletable.length > 0);
  const paragraphs = [
    tableLines(
      messages.volumeColumns(),
      listed.map((volume) => [...volumeCells(volume, nowMs), sizeText(volume.freed_bytes)]),
      null,
    ),
    tableLines(
      messages.backupGroupColumns(),
      groups.map((group) => groupCells(group, nowMs)),
      width,
    ),
    wrapAll(groupNotes(groups), width),
    wrapAll(volumes.length + deletable.length + snapshots.length === 0 ? [emptyListText(list)] : [], width),
    wrapAll(
      [
        ...(listed.length === 0 ? [] : [freedText(listed)]),
        ...notes,
        ...(listed.some((row) => row.missing_privilege === null) ? [messages.deleteVolumesHint()] : []),
        ...(deletable.some(({ verdict }) => verdict === 'deleted') ? [messages.deleteBackupsHint()] : []),
      ],
      width,
    ),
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
    keptLines(kept, nowMs, width),
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).slice(1);
}

/** A terminal gets each reason once, below its volumes. */
function keptLines(kept: readonly KeptVolume[], nowMs: number, width: number | null): string[] {
  if (width === null)
    return tableLines(
      messages.keptVolumeColumns(),
      kept.map((row) => [...volumeCells(row, nowMs), row.message]),
      null,
    );
  return [...groupBy(kept, ({ message }) => message)]
    .flatMap(([message, rows]) => [
      '',
      ...tableLines(
        messages.keptShortColumns(),
        rows.map((row) => volumeCells(row, nowMs)),
        null,
      ),
      ...wrapWords(message, width),
    ])
    .slice(1);
}
