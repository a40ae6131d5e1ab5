import { formatBytes } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { Block, Line, ListBlock, PageBlock, Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { confirmGuestMessages } from '../../domain/alarms/rules/confirmGuestMessages.ts';
import { backupVerdictState } from '../../domain/states/backupStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { editButton, editLink } from '../drafts/editActions.ts';
import { hardwareMessages } from '../hardware/hardwareMessages.ts';
import { buttons, columns, pageButton, section, text } from '../pages/blocks.ts';
import { placementBlock } from '../prediction/placementBlock.ts';
import { type ProxmoxPage, proxmoxLinks } from '../proxmoxUrl.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { retentionViewMessages } from '../text/retentionViewMessages.ts';
import type { BackupAdvice } from './backupAdvice.ts';
import { buttonsFor, type GuestActions, haOperationOrder, writeActionButton } from './guestActions.ts';
import { verificationState } from './guestFactsPart.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';
import { replicationList } from './replicationList.ts';

/** Lays out the tabs of the guest page other than Summary, such as Hardware, Snapshots and Backups. */

/** Returns the paragraph that explains missing or stale data, if there is an explanation. */
export function noticeBlocks(id: string, notice: string | null): PageBlock[] {
  return notice === null ? [] : [{ id, ...text([{ muted: notice }]) }];
}

/** Returns the paragraph with the cause of a backup problem and the next step. */
export function adviceBlock({ cause, nextStep }: BackupAdvice): PageBlock {
  return { id: 'backupAdvice', ...text([`${cause} `, { strong: nextStep }]) };
}

function toolbar(list: readonly ActionButton[]): PageBlock[] {
  return list.length === 0 ? [] : [{ id: 'actions', ...buttons(...list) }];
}

function listBlocks(id: string, list: Omit<ListBlock, 'kind'> | null): PageBlock[] {
  return list === null || list.rows.length === 0 ? [] : [{ id, kind: 'list', ...list }];
}

/** @param labels the text of each link, by the name of its input. */
function rowLinks(labels: Readonly<Record<string, string>>, value: string, accessibleLabel: string): Line {
  return Object.entries(labels)
    .flatMap(([name, link]): Span[] => [
      ' · ',
      { link, accessibleLabel, action: { kind: 'input', name, value } },
    ])
    .slice(1);
}

function deleteBackupLink(id: string, volume: string | undefined): Span[] {
  if (volume === undefined) return [];
  return [
    ' · ',
    {
      link: retentionViewMessages.deleteLink(),
      accessibleLabel: plainText(volume, 120),
      action: { kind: 'deleteBackup', id, volume },
    },
  ];
}

function proxmoxLinkBlocks(
  { id, openInProxmox }: GuestPageModel,
  ...pages: readonly ProxmoxPage[]
): PageBlock[] {
  return openInProxmox === null ? [] : [{ id: 'inProxmox', ...text(proxmoxLinks(id, ...pages)) }];
}

function timeCell(timeSeconds: number | null): Line {
  return timeSeconds === null ? commonMessages.unknown() : [{ atMs: timeSeconds * 1000 }];
}

/** Lays out the pending changes, the devices, the options and the raw settings. */
export function hardwareTab(page: GuestPageModel, actions: GuestActions | null): PageBlock[] {
  const { id, config } = page;
  const { hardware, options, sections, pending, notice } = config;
  const settings = (entries: typeof pending): Block => ({
    kind: 'facts',
    facts: entries.map(({ key, value }) => ({ label: key, value, isCode: true })),
  });
  const pendingSection = section(
    'pending',
    messages.pendingTitle(),
    text(messages.pendingExplanation()),
    settings(pending),
    buttons(...buttonsFor(actions, 'revert').map((button) => ({ ...button, label: messages.revert() }))),
  );
  const allSettings = section(
    'settings',
    hardwareMessages.allSettings(),
    columns('sections', ...sections.map(({ title, entries }) => section(title, title, settings(entries)))),
  );
  return [
    ...toolbar(
      actions === null
        ? []
        : [
            ...(
              [
                ...(actions.guest.template === true ? [] : (['newDisk'] as const)),
                'newNetwork',
                ...(actions.guest.kind === 'qemu' ? (['devices'] as const) : []),
                'onboot',
              ] as const
            ).map((setting) => editButton(setting, [id], actions.readOnlyReason)),
            ...buttonsFor(actions, 'move_disk'),
          ],
    ),
    ...noticeBlocks('notice', notice),
    ...(pending.length === 0 ? [] : [{ ...pendingSection, tone: 'warn' as const }]),
    ...listBlocks('hardware', {
      caption: messages.hardwareTitle(),
      columns: [
        { title: hardwareMessages.deviceColumn() },
        { title: hardwareMessages.valueColumn() },
        { title: hardwareMessages.detailsColumn(), priority: 2 },
        { title: hardwareMessages.editColumn() },
      ],
      rows: hardware.map(({ icon, device, value, details, warning, edit }) => ({
        cells: [
          [{ icon, tone: 'off', label: '' }, ` ${device}`],
          warning === undefined ? value : [`${value} `, { badge: warning, tone: 'warn' }],
          [{ muted: details }],
          edit === undefined || actions?.readOnlyReason !== null ? '' : [editLink(id, edit, device)],
        ],
      })),
    }),
    ...proxmoxLinkBlocks(page, 'hardware', 'firewall', 'template'),
    ...(sections.length === 0
      ? []
      : [
          columns(
            'options',
            section('options', hardwareMessages.options(), { kind: 'facts', facts: options }),
          ),
          { ...allSettings, isCollapsed: true },
        ]),
  ];
}

/** Lays out the snapshots, newest first. */
export function snapshotsTab({ snapshots }: GuestPageModel, actions: GuestActions | null): PageBlock[] {
  const { rows, notice } = snapshots;
  const links = {
    compare: messages.compareWithCurrent(),
    ...(actions?.readOnlyReason === null
      ? { rollBack: messages.rollBackLink(), deleteSnapshot: messages.deleteLink() }
      : {}),
  };
  return [
    ...toolbar([
      ...buttonsFor(actions, 'snapshot'),

      ...(rows.length > 1 ? [pageButton('compare', messages.compareSnapshots())] : []),
    ]),
    ...noticeBlocks('notice', notice),
    ...listBlocks('snapshots', {
      caption: messages.snapshotsTitle(),
      columns: [
        { title: messages.name() },
        { title: messages.created() },
        { title: messages.ram(), isTitleRequired: true },
        { title: messages.description() },
        { title: messages.actionsColumn() },
      ],
      rows: rows.map(({ name, takenAtSeconds, includesMemory, description }) => ({
        cells: [
          plainText(name, 40),
          timeCell(takenAtSeconds),
          includesMemory === true ? commonMessages.yes() : commonMessages.no(),
          plainText((description ?? '').trim(), 160),
          rowLinks(links, name, plainText(name, 40)),
        ],
      })),
    }),
  ];
}

/** Lays out the backup jobs, the replication jobs and the backups. */
export function backupsTab(page: GuestPageModel, actions: GuestActions | null): PageBlock[] {
  const { rows, notice } = page.backups;
  const { backupAdvice: advice, replicationJobs: jobs } = page;
  return [
    ...(advice === null ? [] : [adviceBlock(advice)]),
    ...toolbar([
      ...(advice?.taskLog == null ? [] : [advice.taskLog]),
      ...buttonsFor(actions, 'backup'),
      ...(rows.length === 0
        ? []
        : [
            writeActionButton(actions, 'restore', messages.restoreBackup()),
            writeActionButton(actions, 'testRestore', messages.testRestore()),
          ]),
      ...buttonsFor(actions, 'add_to_backup_job', 'create_backup_job'),
      ...(rows.some(({ unproven }) => unproven?.canConfirm)
        ? [{ label: confirmGuestMessages.button(), action: { kind: 'confirmGuest', id: page.id } } as const]
        : []),
      ...buttonsFor(actions, 'replicate').map((button) => actions?.orAsRoot?.(button) ?? button),
    ]),
    columns('facts', {
      kind: 'facts',
      facts: [...page.backupFacts, ...(jobs.length === 0 ? page.replication : [])],
    }),
    ...listBlocks('replication', replicationList(page.id, jobs, actions)),
    ...proxmoxLinkBlocks(page, 'backupJobs', 'replication', 'fileRestore'),
    ...noticeBlocks('notice', notice),
    ...listBlocks('backups', {
      caption: messages.backupsTitle(),
      columns: [
        { title: messages.created() },
        { title: commonMessages.storage() },
        { title: messages.size() },
        { title: messages.verificationColumn() },
        { title: messages.actionsColumn() },
      ],
      rows: rows.map(
        ({ takenAtSeconds, storage, sizeBytes, verification, verdict, unproven, volume, hasFormerVmid }) => ({
          cells: [
            timeCell(takenAtSeconds),
            nameText(storage),
            sizeBytes === null ? commonMessages.unknown() : formatBytes(sizeBytes),
            [
              {
                state: backupVerdictState({ storage, verdict, unproven }) ?? verificationState(verification),
              },
            ],
            actions?.readOnlyReason != null
              ? ''
              : [
                  ...rowLinks(
                    {
                      restore: messages.restore(),
                      ...(!hasFormerVmid && { overwrite: messages.overwriteLink() }),
                    },
                    `${storage}/${takenAtSeconds}`,
                    takenAtSeconds === null ? nameText(storage) : formatDayAndTime(takenAtSeconds * 1000),
                  ),
                  ...deleteBackupLink(page.id, volume),
                ],
          ],
        }),
      ),
    }),
  ];
}

/** Lays out the HA resource and the explanation of its placement. */
export function haTab({ ha }: GuestPageModel, actions: GuestActions | null): PageBlock[] {
  const { summary, facts, placement, clusterPage } = ha;
  return [
    ...toolbar([
      ...buttonsFor(actions, ...haOperationOrder),
      { label: messages.clusterHaStatus(), action: clusterPage },
    ]),
    { id: 'summary', ...text(summary) },
    ...(facts.length === 0 ? [] : [columns('facts', { kind: 'facts', facts })]),
    ...(placement === null ? [] : [placementBlock(placement)]),
  ];
}

/** Lays out the recent tasks. */
export function tasksTab({ tasks }: GuestPageModel): PageBlock[] {
  return [...noticeBlocks('notice', tasks.notice), ...listBlocks('tasks', tasks.list)];
}
