import { formatDuration } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { LoadPoint } from '../../contract/model/guestDetail.ts';
import type { Block, Line, PageBlock } from '../../contract/page.ts';
import type { ActionButton, Card } from '../../contract/panels.ts';
import { stateView } from '../../domain/states/states.ts';
import { buttons, ownButton, section, text, timeframeChoice } from '../pages/blocks.ts';
import type { PageContent } from '../pages/consolePage.ts';
import { placementBlock } from '../prediction/placementBlock.ts';
import type { GuestPageModel } from './guestModel.ts';

/**
 * A guest as a page: what HA does for it, how it runs, then load, tasks and configuration.
 *
 * @param noConsole why its console cannot be opened; `null` when it can.
 * @param verbs what can be done with it.
 * @param haVerbs what HA can be told to do with it.
 * @param revert takes back what waits for its next start.
 */
export function guestContent(
  guest: GuestPageModel,
  noConsole: string | null = null,
  verbs: readonly ActionButton[] = [],
  haVerbs: readonly ActionButton[] = [],
  revert: ActionButton | null = null,
): PageContent {
  const { header, ha, timeline, openInProxmox } = guest;
  return {
    tab: guest.tab,
    title: header.title,
    subtitle: guest.subtitle,
    state: [{ state: header.freshness }],
    buttons: [
      // Nothing can be done with a guest that is not known (any more).
      ...(timeline === null ? [] : [{ ...ownButton('console', 'Open Console'), off: noConsole }]),
      ...(timeline === null ? [] : [{ label: 'Timeline', action: timeline }]),
      ...(openInProxmox === null ? [] : [{ label: 'Open in Proxmox', action: openInProxmox }]),
      ownButton('refresh', 'Refresh'),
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
          haCard(ha, haVerbs),
          {
            id: 'guest',
            title: 'Guest',
            state: guest.guest.state,
            facts: guest.guest.facts,
            buttons: verbs,
          },
          { id: 'network', title: 'Network and system', facts: guest.network },
          { id: 'safety', title: 'Backup and replication', facts: guest.safety },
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
  yes: stateView('managed', 'calm', 'shield', 'HA watches this guest.'),
  no: stateView('not HA-managed', 'off', 'dash', 'HA does not watch this guest.'),
  unknown: stateView('not known', 'unknown', 'question', 'Whether HA watches this guest is not known.'),
};

function haCard(
  { managed, sentence, facts, clusterPage, placement }: GuestPageModel['ha'],
  verbs: readonly ActionButton[],
): Card {
  const isExpanded = placement !== 'folded';
  const explain: ActionButton = {
    label: 'Explain Placement',
    action: { kind: 'input', name: 'placement', value: isExpanded ? 'fold' : 'unfold' },
    isExpanded,
  };
  return {
    id: 'ha',
    title: 'High availability',
    state: managedStates[managed],
    text: sentence,
    facts,
    buttons: [
      { label: 'HA Status of the Cluster', action: clusterPage },
      ...(placement === null ? [] : [explain]),
      ...verbs,
    ],
  };
}

function notice(sentence: string | null): Block | null {
  return sentence === null ? null : text([{ quiet: sentence }]);
}

function loadBlock({ timeframe, points, notice: why }: GuestPageModel['load']): PageBlock {
  const cpu = points.map((point) => percent(point.cpuRatio));
  const memory = points.map(memoryPercent);
  return section(
    'load',
    'Load',
    timeframeChoice(timeframe),
    notice(why),
    ...(points.length === 0
      ? []
      : ([
          {
            kind: 'chart',
            timesS: points.map(({ timeS }) => timeS),
            series: [
              { label: 'CPU', percent: cpu },
              { label: 'Memory', percent: memory },
            ],
          },
          loadTable(points, cpu, memory),
        ] as const)),
  );
}

/** The same for those who do not see the chart; at most thirty points of it. */
function loadTable(
  points: readonly LoadPoint[],
  cpu: readonly (number | null)[],
  memory: readonly (number | null)[],
): Block {
  const step = Math.max(1, Math.ceil(points.length / 30));
  const words = (value: number | null | undefined): string => (value == null ? 'no data' : `${value} %`);
  return {
    kind: 'section',
    title: 'Show as table',
    isFolded: true,
    blocks: [
      {
        kind: 'list',
        caption: 'Load',
        columns: [{ title: 'Time' }, { title: 'CPU', isNeeded: true }, { title: 'Memory', isNeeded: true }],
        rows: points.flatMap(({ timeS }, at) =>
          at % step === 0 ? [{ cells: [[{ atMs: timeS * 1000 }], words(cpu[at]), words(memory[at])] }] : [],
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

function snapshotsBlock({ rows, notice: why }: GuestPageModel['snapshots']): PageBlock {
  return section(
    'snapshots',
    'Snapshots',
    notice(why),
    ...(rows.length === 0
      ? []
      : [
          {
            kind: 'list' as const,
            caption: 'Snapshots',
            columns: [
              ...[{ title: 'Name' }, { title: 'Taken' }, { title: 'Memory' }, { title: 'Description' }],
              { title: 'Difference' },
            ],
            rows: rows.map(({ name, takenS, withMemory, description }) => ({
              cells: [
                plainText(name, 40),
                takenS === null ? 'not reported' : [{ atMs: takenS * 1000 }],
                withMemory === true ? 'kept' : '',
                plainText((description ?? '').trim(), 160),
                compareLink(name),
              ],
            })),
          },
          buttons(
            ownButton('rollBack', 'Roll Back to Snapshot…'),
            ...(rows.length > 1 ? [ownButton('compare', 'Compare Snapshots…')] : []),
          ),
        ]),
  );
}

function compareLink(snapshot: string): Line {
  const action = { kind: 'input', name: 'compare', value: snapshot } as const;
  return [{ link: 'Compare with Now', about: plainText(snapshot, 40), action }];
}

function tasksBlock({ rows, notice: why }: GuestPageModel['tasks']): PageBlock {
  return section(
    'tasks',
    'Recent tasks',
    notice(why),
    rows.length === 0
      ? null
      : {
          kind: 'list',
          caption: 'Recent tasks',
          columns: [
            { title: 'Task' },
            { title: 'Result' },
            { title: 'Started' },
            { title: 'Took', isNeeded: true },
            { title: 'User' },
          ],
          rows: rows.map(({ what, result, startMs, durationMs, user, log }) => ({
            tone: result.tone,
            cells: [
              what,
              [{ state: result }, ...(log === null ? [] : [' ', { link: 'Log', about: what, action: log }])],
              startMs === null ? 'not reported' : [{ atMs: startMs }],
              durationMs === null ? '' : formatDuration(durationMs),
              user,
            ],
          })),
        },
  );
}

function configBlock(
  { sections, pending, notice: why }: GuestPageModel['config'],
  revert: ActionButton | null,
): PageBlock {
  const facts = (entries: GuestPageModel['config']['pending']) =>
    entries.map(({ key, value }) => ({ label: key, value, isCode: true }));
  const waiting: Card = {
    id: 'pending',
    title: 'Pending changes',
    text: 'Saved in Proxmox; they take effect at the next start.',
    facts: facts(pending),
    ...(revert === null ? {} : { buttons: [revert] }),
  };
  return section(
    'config',
    'Configuration',
    notice(why),
    sections.length === 0
      ? null
      : {
          kind: 'cards',
          perRow: 3,
          cards: [
            ...(pending.length === 0 ? [] : [waiting]),
            ...sections.map(({ title, entries }) => ({ id: title, title, facts: facts(entries) })),
          ],
        },
  );
}
