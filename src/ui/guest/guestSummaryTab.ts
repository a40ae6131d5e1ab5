import type { Block, PageBlock, Span } from '../../contract/pages/page.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import { isProblemTone, withLabel, worstState } from '../../domain/states/states.ts';
import { buttons, columns, section, text, timeframeDropdown } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { buttonsFor, type GuestActions } from './guestActions.ts';
import { chartTiles, loadTable } from './guestCharts.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages as messages } from './guestPageMessages.ts';
import { adviceBlock, noticeBlocks } from './guestTabs.ts';

/** Lays out the Summary tab of the guest page: the charts, followed by the main facts. */
export function summaryTab(page: GuestPageModel, actions: GuestActions | null): PageBlock[] {
  const { guest, load, ha, snapshots, tasks } = page;
  const group = (id: string, title: string, facts: readonly (Fact | null)[]): Block | null =>
    facts.length === 0
      ? null
      : section(id, title, { kind: 'facts', facts: facts.filter((fact) => fact !== null) });
  // Outside their section, the resource's state and the unlabeled rows of its rules need a subject.
  const haFacts = ha.keyFacts.map((fact, index) =>
    index === 0 || !fact.label ? { ...fact, label: messages.haResource() } : fact,
  );
  return [
    { id: 'timeframe', ...timeframeDropdown(load.timeframe) },
    ...riskBlocks([...haFacts, ...page.replication], guest.state.code),
    ...backupBlocks(page, actions),
    ...noticeBlocks('loadNotice', load.notice),
    ...(page.slowness?.line === undefined ? [] : [{ id: 'slowness', ...text(page.slowness.line) }]),
    chartTiles(page),
    columns(
      'facts',
      page.offersHa ? group('ha', messages.haTitle(), ha.keyFacts) : null,
      group('protection', messages.protectionTitle(), [...page.replication, snapshots.oldest]),
      group('guest', commonMessages.guest(), [
        ...page.network,
        ...guest.facts,
        page.lastMove,
        page.config.notes,
      ]),
      section('recent', messages.recentTasks(), ...noticeBlocks('notice', tasks.notice), {
        kind: 'facts',
        facts: tasks.recent,
      }),
      group('netbox', messages.netboxTitle(), guest.netbox),
    ),
    ...(load.points.length === 0 ? [] : [loadTable(load.points)]),
  ];
}

/** Explains the most urgent backup problem. The Backups tab has the jobs and copies. */
function backupBlocks(
  { backupAdvice: advice, backupFacts }: GuestPageModel,
  actions: GuestActions | null,
): PageBlock[] {
  if (advice === null) {
    const [first, ...others] = backupFacts.flatMap(({ state }) =>
      state !== undefined && isProblemTone(state.tone) ? state : [],
    );
    if (first === undefined) return [];
    const { icon, tone, label, explanation } = worstState(first, ...others);
    return [{ id: 'backupAdvice', ...text([{ icon, tone, label }, ` ${explanation}`]) }];
  }
  const backupButtons = advice.needsBackup ? buttonsFor(actions, 'backup') : [];
  return [adviceBlock(advice), { id: 'backupActions', ...buttons(advice.taskLog, ...backupButtons) }];
}

/**
 * Shows problems above the charts, so that they are visible without scrolling. Skips the state that the page title
 * already shows.
 */
function riskBlocks(facts: readonly Fact[], titleStateCode: string): PageBlock[] {
  const risks = facts.flatMap(({ label, state }): Span[] => {
    if (state === undefined || !isProblemTone(state.tone) || state.code === titleStateCode) return [];
    return [
      {
        state: withLabel({ ...state, sinceMs: null }, messages.risk({ subject: label, state: state.label })),
      },
      ' ',
    ];
  });
  return risks.length === 0 ? [] : [{ id: 'risks', ...text(risks) }];
}
