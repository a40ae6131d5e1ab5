import type { Line, ListRow, PageBlock } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/panels.ts';
import { buttons, pageButton, text } from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { PlanButton, PlanGroup, PlanRow, PlanView, RunSection } from './planView.ts';

/** Builds the page content for a plan or run: its status, followed by its groups of changes. */
export function planContent(view: PlanView): PageContent {
  const { header, run, expiresAtMs, counts, facts, empty } = view;
  const state: Line = [{ state: header.freshness }];
  return {
    tab: `${header.title}: ${view.subtitle}`,
    title: header.title,
    subtitle: view.subtitle,
    state:
      expiresAtMs === null
        ? state
        : [...state, `, ${planPageMessages.expiresIn()} `, { untilMs: expiresAtMs }],
    buttons: [
      ...toButtons('planAgain', view.planAgain),
      ...toButtons('apply', view.apply).map((button) => ({ ...button, isPrimary: true })),
    ],
    banners: header.banners,
    // The summary omits a run's progress, because screen readers would announce every update.
    summary: run === null ? `${header.freshness.label}. ${counts}` : (run.end ?? run.title),
    blocks: [
      ...(counts === '' ? [] : [{ id: 'counts', ...text([{ strong: counts }, ' ', { quiet: facts }]) }]),
      ...(run === null ? [] : [runBlock(run)]),
      ...(empty === null ? [] : [{ id: 'empty', ...text([{ quiet: empty }]) }]),
      ...view.groups.map((group) => groupBlock(group, run !== null)),
    ],
  };
}

function toButtons(name: string, button: PlanButton | null): ActionButton[] {
  return button === null ? [] : [pageButton(name, button.label, button.disabledReason)];
}

function runBlock({ title, state, done, total, end, cancel, report }: RunSection): PageBlock {
  const progress = planPageMessages.progress({ done, total });
  return {
    id: 'run',
    kind: 'section',
    title,
    tone: state.tone,
    blocks: [
      text([
        { state },
        ' ',
        { ratio: total === 0 ? 0 : done / total, label: planPageMessages.runProgressLabel() },
        ` ${progress}`,
      ]),
      ...(end === null ? [] : [text([{ strong: end }])]),
      ...(cancel === null
        ? []
        : [
            text([
              {
                quiet: planPageMessages.cancelHint(),
              },
            ]),
          ]),
      buttons(...toButtons('cancelRest', cancel), {
        label: planPageMessages.copyReport(),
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
    isCollapsed: folded,
    blocks: [
      {
        kind: 'list',
        caption: title,
        columns: [
          { title: planPageMessages.changeColumn() },
          { title: isRun ? planPageMessages.resultColumn() : planPageMessages.verdictColumn() },
          { title: planPageMessages.nodeColumn() },
          { title: planPageMessages.detailsColumn() },
          { title: planPageMessages.linksColumn() },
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
        ...(run?.ratio == null
          ? []
          : [' ', { ratio: run.ratio, label: planPageMessages.taskProgressLabel() }]),
      ],
      node,
      [message, ...notes.map((note) => ({ note }))],
      rowLinks(row),
    ],
  };
}

/** Returns the links of a change: its diff, source line, request, task log and guest. */
function rowLinks({ index, label, diff, line, run }: PlanRow): Line {
  const upid = run?.upid ?? null;
  const requestId = run?.requestId ?? null;
  const link = (name: string, title: string) => ({
    link: title,
    about: label,
    action: { kind: 'input', name, value: String(index) } as const,
  });
  return [
    ...(diff ? [link('openDiff', planPageMessages.diffLink())] : []),
    ...(line === null ? [] : [link('goToLine', planPageMessages.lineLink({ line }))]),
    ...(requestId === null ? [] : [link('openRequest', planPageMessages.requestLink({ id: requestId }))]),
    ...(upid === null
      ? []
      : [
          link('openTaskLog', planPageMessages.taskLogLink()),
          {
            link: planPageMessages.copyTaskIdLink(),
            about: label,
            action: { kind: 'copy', text: upid } as const,
          },
          link('openGuest', planPageMessages.guestLink()),
        ]),
  ].flatMap((part, position) => (position === 0 ? [part] : [' · ', part]));
}
