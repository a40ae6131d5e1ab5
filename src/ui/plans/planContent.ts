import type { Line, ListRow, PageBlock } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { buttons, ownButton, text } from '../pages/blocks.ts';
import type { PageContent } from '../pages/consolePage.ts';
import type { PlanButton, PlanGroup, PlanRow, PlanView, RunSection } from './planView.ts';

/** A plan or run as a page: how it stands, then its changes, what needs somebody first. */
export function planContent(view: PlanView): PageContent {
  const { header, run, expiresAtMs, counts, facts, empty } = view;
  const state: Line = [{ state: header.freshness }];
  return {
    tab: `${header.title}: ${view.subtitle}`,
    title: header.title,
    subtitle: view.subtitle,
    state: expiresAtMs === null ? state : [...state, ', valid ', { untilMs: expiresAtMs }],
    buttons: [
      ...press('planAgain', view.planAgain),
      ...press('apply', view.apply).map((button) => ({ ...button, isMain: true })),
    ],
    banners: header.banners,
    // How far a run is would be said at every change; its rows show that.
    summary: run === null ? `${header.freshness.label}. ${counts}` : (run.end ?? run.title),
    blocks: [
      ...(counts === '' ? [] : [{ id: 'counts', ...text([{ strong: counts }, ' ', { quiet: facts }]) }]),
      ...(run === null ? [] : [runBlock(run)]),
      ...(empty === null ? [] : [{ id: 'empty', ...text([{ quiet: empty }]) }]),
      ...view.groups.map((group) => groupBlock(group, run !== null)),
    ],
  };
}

function press(name: string, button: PlanButton | null): ActionButton[] {
  return button === null ? [] : [ownButton(name, button.label, button.off)];
}

function runBlock({ title, state, done, total, end, cancel, report }: RunSection): PageBlock {
  const progress = `${done} of ${total}`;
  return {
    id: 'run',
    kind: 'section',
    title,
    tone: state.tone,
    blocks: [
      text([
        { state },
        ' ',
        { ratio: total === 0 ? 0 : done / total, label: 'Changes that ended' },
        ` ${progress}`,
      ]),
      ...(end === null ? [] : [text([{ strong: end }])]),
      ...(cancel === null
        ? []
        : [
            text([
              {
                quiet:
                  'Cancel Rest skips changes that have not started. Running tasks continue; nothing is undone.',
              },
            ]),
          ]),
      buttons(...press('cancelRest', cancel), {
        label: 'Copy Report',
        action: { kind: 'copy', text: report },
      }),
    ],
  };
}

function groupBlock({ id, title, folded, rows }: PlanGroup, isRun: boolean): PageBlock {
  return {
    id,
    kind: 'section',
    title,
    isFolded: folded,
    blocks: [
      {
        kind: 'list',
        caption: title,
        columns: [
          { title: 'Change' },
          { title: isRun ? 'Result' : 'Verdict' },
          { title: 'Node' },
          { title: 'What' },
          { title: 'Open' },
        ],
        rows: rows.map((row) => changeRow(row, isRun)),
      },
    ],
  };
}

function changeRow(row: PlanRow, isRun: boolean): ListRow {
  const { op, label, verdict, node, summary, notes, run } = row;
  const state = isRun ? (run?.state ?? null) : verdict;
  const message = isRun && run !== null && run.message !== '' ? run.message : summary;
  return {
    tone: state?.tone ?? 'off',
    cells: [
      [{ state: op }, ` ${label}`],
      [
        ...(state === null ? [] : [{ state }]),
        ...(run?.ratio == null ? [] : [' ', { ratio: run.ratio, label: 'Progress of this task' }]),
      ],
      node,
      [message, ...notes.map((note) => ({ note }))],
      openers(row),
    ],
  };
}

/** What can be opened of a change. */
function openers({ index, label, diff, line, run }: PlanRow): Line {
  const upid = run?.upid ?? null;
  const requestId = run?.requestId ?? null;
  const link = (name: string, word: string) => ({
    link: word,
    about: label,
    action: { kind: 'input', name, value: String(index) } as const,
  });
  return [
    ...(diff ? [link('openDiff', 'diff')] : []),
    ...(line === null ? [] : [link('goToLine', `line ${line}`)]),
    ...(requestId === null ? [] : [link('openRequest', `request ${requestId}`)]),
    ...(upid === null
      ? []
      : [
          link('openTaskLog', 'task log'),
          { link: 'copy task id', about: label, action: { kind: 'copy', text: upid } as const },
          link('openGuest', 'guest'),
        ]),
  ].flatMap((word, at) => (at === 0 ? [word] : [' · ', word]));
}
