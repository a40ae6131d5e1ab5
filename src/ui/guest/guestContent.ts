import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { LoadPoint } from '../../contract/model/guestDetail.ts';
import type { Block, Line, PageBlock } from '../../contract/page.ts';
import type { ActionButton, Card } from '../../contract/panels.ts';
import { stateView } from '../../domain/states/states.ts';
import { buttons, pageButton, section, text, timeframeDropdown } from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { placementBlock } from '../prediction/placementBlock.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages } from './guestPageMessages.ts';

/**
 * Lays out the guest page: cards for HA, status, network and backups, followed by load, snapshots, tasks and
 * configuration.
 *
 * @param consoleDisabledReason why the console cannot be opened; `null` if it can
 * @param revert the button that reverts pending configuration changes
 */
export function guestContent(
  guest: GuestPageModel,
  consoleDisabledReason: string | null = null,
  operationButtons: readonly ActionButton[] = [],
  haButtons: readonly ActionButton[] = [],
  revert: ActionButton | null = null,
): PageContent {
  const { header, ha, timeline, openInProxmox } = guest;
  return {
    tab: guest.tab,
    title: header.title,
    subtitle: guest.subtitle,
    state: [{ state: header.freshness }],
    buttons: [
      // A guest that was not found has no actions.
      ...(timeline === null
        ? []
        : [{ ...pageButton('console', guestPageMessages.openConsole()), off: consoleDisabledReason }]),
      ...(timeline === null ? [] : [{ label: guestPageMessages.timeline(), action: timeline }]),
      ...(openInProxmox === null
        ? []
        : [{ label: guestPageMessages.openInProxmox(), action: openInProxmox }]),
      pageButton('refresh', commonMessages.refresh()),
    ],
    banners: header.banners,
    ...(timeline === null ? {} : { record: guest.id }),
    summary: '',
    blocks: [
      {
        id: 'cards',
        kind: 'cards',
        perRow: 2,
        cards: [
          haCard(ha, haButtons),
          {
            id: 'guest',
            title: commonMessages.guest(),
            state: guest.guest.state,
            facts: guest.guest.facts,
            buttons: operationButtons,
          },
          { id: 'network', title: guestPageMessages.networkTitle(), facts: guest.network },
          { id: 'safety', title: guestPageMessages.backupTitle(), facts: guest.dataProtection },
        ],
      },
      ...(ha.placement === null || ha.placement === 'folded' ? [] : [placementBlock(ha.placement)]),
      loadBlock(guest.load),
      snapshotsBlock(guest.snapshots),
      tasksBlock(guest.tasks),
      configBlock(guest.config, revert),
    ],
  };
}

const managedStates = {
  yes: stateView(guestPageMessages.managed, 'calm', 'shield', guestPageMessages.managedExplanation()),
  no: stateView(guestPageMessages.notManaged, 'off', 'dash', guestPageMessages.notManagedExplanation()),
  unknown: stateView(
    guestPageMessages.managementUnknown,
    'unknown',
    'question',
    guestPageMessages.managementUnknownExplanation(),
  ),
};

function haCard(
  { managed, summary, facts, clusterPage, placement }: GuestPageModel['ha'],
  operationButtons: readonly ActionButton[],
): Card {
  const isExpanded = placement !== 'folded';
  const explainButton: ActionButton = {
    label: guestPageMessages.explainPlacement(),
    action: { kind: 'input', name: 'placement', value: isExpanded ? 'fold' : 'unfold' },
    isExpanded,
  };
  return {
    id: 'ha',
    title: guestPageMessages.haTitle(),
    state: managedStates[managed],
    text: summary,
    facts,
    buttons: [
      { label: guestPageMessages.clusterHaStatus(), action: clusterPage },
      ...(placement === null ? [] : [explainButton]),
      ...operationButtons,
    ],
  };
}

function notice(message: string | null): Block | null {
  return message === null ? null : text([{ quiet: message }]);
}

function loadBlock({ timeframe, points, notice: noticeText }: GuestPageModel['load']): PageBlock {
  const cpu = points.map((point) => percent(point.cpuRatio));
  const memory = points.map(memoryPercent);
  return section(
    'load',
    guestPageMessages.loadTitle(),
    timeframeDropdown(timeframe),
    notice(noticeText),
    ...(points.length === 0
      ? []
      : ([
          {
            kind: 'chart',
            timesS: points.map(({ timeS }) => timeS),
            series: [
              { label: commonMessages.cpu(), values: cpu },
              { label: commonMessages.memory(), values: memory },
            ],
          },
          loadTable(points, cpu, memory),
        ] as const)),
  );
}

/** An accessible alternative to the chart, with at most 30 of its points. */
function loadTable(
  points: readonly LoadPoint[],
  cpu: readonly (number | null)[],
  memory: readonly (number | null)[],
): Block {
  const step = Math.max(1, Math.ceil(points.length / 30));
  const formatValue = (value: number | null | undefined): string =>
    value == null ? guestPageMessages.noData() : `${value}%`;
  return {
    kind: 'section',
    title: guestPageMessages.showAsTable(),
    isCollapsed: true,
    blocks: [
      {
        kind: 'list',
        caption: guestPageMessages.loadTitle(),
        columns: [
          { title: guestPageMessages.time() },
          { title: commonMessages.cpu(), isTitleRequired: true },
          { title: commonMessages.memory(), isTitleRequired: true },
        ],
        rows: points.flatMap(({ timeS }, index) =>
          index % step === 0
            ? [{ cells: [[{ atMs: timeS * 1000 }], formatValue(cpu[index]), formatValue(memory[index])] }]
            : [],
        ),
      },
    ],
  };
}

function percent(ratio: number | null): number | null {
  return ratio === null ? null : Math.round(ratio * 1000) / 10;
}

function memoryPercent({ memoryBytes, maxMemoryBytes }: LoadPoint): number | null {
  return memoryBytes === null || !maxMemoryBytes ? null : percent(memoryBytes / maxMemoryBytes);
}

function snapshotsBlock({ rows, notice: noticeText }: GuestPageModel['snapshots']): PageBlock {
  return section(
    'snapshots',
    guestPageMessages.snapshotsTitle(),
    notice(noticeText),
    ...(rows.length === 0
      ? []
      : [
          {
            kind: 'list' as const,
            caption: guestPageMessages.snapshotsTitle(),
            columns: [
              { title: guestPageMessages.name() },
              { title: guestPageMessages.created() },
              { title: guestPageMessages.ram() },
              { title: guestPageMessages.description() },
              { title: guestPageMessages.changes() },
            ],
            rows: rows.map(({ name, takenS, withMemory, description }) => ({
              cells: [
                plainText(name, 40),
                takenS === null ? commonMessages.notReported() : [{ atMs: takenS * 1000 }],
                withMemory === true ? guestPageMessages.ramIncluded() : '',
                plainText((description ?? '').trim(), 160),
                compareLink(name),
              ],
            })),
          },
          buttons(
            pageButton('rollBack', guestPageMessages.rollBack()),
            ...(rows.length > 1 ? [pageButton('compare', guestPageMessages.compareSnapshots())] : []),
          ),
        ]),
  );
}

function compareLink(snapshot: string): Line {
  const action = { kind: 'input', name: 'compare', value: snapshot } as const;
  return [{ link: guestPageMessages.compareWithCurrent(), about: plainText(snapshot, 40), action }];
}

function tasksBlock({ rows, notice: noticeText }: GuestPageModel['tasks']): PageBlock {
  return section(
    'tasks',
    guestPageMessages.tasksTitle(),
    notice(noticeText),
    rows.length === 0
      ? null
      : {
          kind: 'list',
          caption: guestPageMessages.tasksTitle(),
          columns: [
            { title: guestPageMessages.task() },
            { title: guestPageMessages.result() },
            { title: guestPageMessages.started() },
            { title: guestPageMessages.duration(), isTitleRequired: true },
            { title: guestPageMessages.user() },
          ],
          rows: rows.map(({ name, result, startMs, durationMs, user, log }) => ({
            tone: result.tone,
            cells: [
              name,
              [
                { state: result },
                ...(log === null ? [] : [' ', { link: guestPageMessages.log(), about: name, action: log }]),
              ],
              startMs === null ? commonMessages.notReported() : [{ atMs: startMs }],
              durationMs === null ? '' : formatDuration(durationMs),
              user,
            ],
          })),
        },
  );
}

function configBlock(
  { sections, pending, notice: noticeText }: GuestPageModel['config'],
  revert: ActionButton | null,
): PageBlock {
  const facts = (entries: GuestPageModel['config']['pending']) =>
    entries.map(({ key, value }) => ({ label: key, value, isCode: true }));
  const pendingCard: Card = {
    id: 'pending',
    title: guestPageMessages.pendingTitle(),
    text: guestPageMessages.pendingExplanation(),
    facts: facts(pending),
    ...(revert === null ? {} : { buttons: [revert] }),
  };
  return section(
    'config',
    guestPageMessages.configTitle(),
    notice(noticeText),
    sections.length === 0
      ? null
      : {
          kind: 'cards',
          perRow: 3,
          cards: [
            ...(pending.length === 0 ? [] : [pendingCard]),
            ...sections.map(({ title, entries }) => ({ id: title, title, facts: facts(entries) })),
          ],
        },
  );
}
