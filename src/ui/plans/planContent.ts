import type { ChangeLine, ChangesBlock, Line, PageBlock, Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { buttons, pageButton, text } from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { planPageMessages } from './planPageMessages.ts';
import type { PlanButton, PlanGroup, PlanRow, PlanView, RunSection } from './planView.ts';

/** Builds the page content for a plan or run: its verdict, followed by one line per change. */
export function planContent(view: PlanView): PageContent {
  const { header, verdict, run, expiresAtMs, counts, facts, emptyText, groups, preview } = view;
  const changes = groups.filter(({ isCollapsed }) => !isCollapsed).flatMap(({ rows }) => rows);
  // A green banner would contradict the headline below it.
  const lead =
    verdict?.tone === 'ok' && preview?.headline
      ? ({ ...verdict, tone: 'neutral', icon: 'info' } as const)
      : verdict;
  const banners = lead === null ? header.banners : [lead, ...header.banners];
  return {
    tab: `${header.title}: ${view.subtitle}`,
    title: header.title,
    subtitle: view.subtitle,
    state:
      expiresAtMs === null
        ? [{ state: header.freshness }]
        : [{ muted: `${planPageMessages.expiresIn()} ` }, { untilMs: expiresAtMs }],
    buttons: [
      ...toButtons('planAgain', view.planAgain),
      ...toButtons('apply', view.apply).map((button) => ({ ...button, isPrimary: true })),
    ],
    banners,
    // The summary omits a run's progress, because screen readers would announce every update.
    summary:
      run === null
        ? `${banners[0]?.summary ?? header.freshness.label} ${counts}`
        : (run.resultText ?? run.title),
    blocks: [
      ...(run === null ? [] : [runBlock(run)]),
      ...(preview === null ? [] : [{ id: 'preview', kind: 'preview', ...preview } as const]),
      ...(counts === '' || emptyText !== null ? [] : [{ id: 'counts', ...text([{ strong: counts }]) }]),
      ...(emptyText === null ? [] : [{ id: 'empty', ...text([{ muted: emptyText }]) }]),
      ...(changes.length === 0
        ? []
        : [{ id: 'changes', ...changeList(planPageMessages.changes(), changes, run !== null) }]),
      ...groups.filter(({ isCollapsed }) => isCollapsed).map(collapsedGroup),
      ...(facts === '' ? [] : [{ id: 'facts', ...text([{ muted: facts }]) }]),
    ],
  };
}

function toButtons(name: string, button: PlanButton | null): ActionButton[] {
  // `isReasonShownElsewhere` is set because the page already explains why the button is disabled.
  return button === null
    ? []
    : [{ ...pageButton(name, button.label, button.disabledReason), isReasonShownElsewhere: true }];
}

function runBlock({ title, state, done, total, resultText, cancel, report }: RunSection): PageBlock {
  const progress = planPageMessages.progress({ done, total });
  return {
    id: 'run',
    kind: 'section',
    title: resultText ?? state.label,
    tone: state.tone,
    blocks: [
      // A full bar would suggest that every step of a finished run succeeded.
      text(
        resultText === null
          ? [
              { ratio: total === 0 ? 0 : done / total, label: planPageMessages.runProgressLabel() },
              ` ${progress}`,
              { aside: title },
            ]
          : [{ muted: title }],
      ),
      ...(cancel === null
        ? []
        : [
            text([
              {
                muted: planPageMessages.cancelHint(),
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

function collapsedGroup({ id, title, rows }: PlanGroup): PageBlock {
  return { id, kind: 'section', title, isCollapsed: true, blocks: [changeList(title, rows, false)] };
}

function changeList(caption: string, rows: readonly PlanRow[], isRun: boolean): ChangesBlock {
  return { kind: 'changes', caption, changes: rows.map((row) => (isRun ? runLine(row) : planLine(row))) };
}

function subjectOf({ label, node }: PlanRow): Line {
  return [{ strong: label }, ...(node === '' ? [] : [' ', { muted: planPageMessages.onNode({ node }) }])];
}

/** Builds the line of a planned change. Warnings and errors go in the notes below it, which are never truncated. */
function planLine(row: PlanRow): ChangeLine {
  const { sign, verdict, summary, changes, fields, notes, isPreviewed } = row;
  const isPermitted = verdict.code === planPageMessages.permitted.code;
  const problems = isPreviewed ? [] : [...(isPermitted ? [] : [row]), ...row.otherProblems];
  return {
    sign,
    subject: subjectOf(row),
    summary: fields.length > 0 ? '' : isPermitted ? summary : changes,
    end: rowLinks(row),
    notes: [
      ...problems.map((problem): Line => [{ state: problem.verdict }, `: ${problem.summary}`]),
      ...fields,
      ...mutedLines(isPreviewed ? [] : notes),
    ],
  };
}

function runLine(row: PlanRow): ChangeLine {
  const { sign, verdict, summary, changes, notes, run } = row;
  const hasWarning = verdict.code === planPageMessages.warning.code;
  const message = run?.message ?? '';
  const problems = [...(hasWarning ? [row] : []), ...row.otherProblems].map((problem) => problem.summary);
  // Omit the predictions for a deletion request, because they become outdated. The request's page shows the impact.
  const predictions = run?.requestId != null ? [] : [...problems, ...notes];
  return {
    sign,
    subject: subjectOf(row),
    summary: hasWarning || run?.requestId != null ? changes : summary,
    end: [
      ...(run === null ? [] : [{ state: withHealthyTone(run.state) }, ' ']),
      ...(run?.ratio == null ? [] : [{ ratio: run.ratio, label: planPageMessages.taskProgressLabel() }, ' ']),
      ...rowLinks(row),
    ],
    notes: [...(message === '' ? [] : [message]), ...mutedLines(predictions)],
  };
}

function mutedLines(notes: readonly string[]): Line[] {
  return notes.map((note) => [{ muted: note }]);
}

/** Returns the links of a change: its diff, source line, request, task log and guest. */
function rowLinks({ index, label, hasDiff, line, run }: PlanRow): Span[] {
  const upid = run?.upid ?? null;
  const requestId = run?.requestId ?? null;
  const link = (name: string, title: string) => ({
    link: title,
    accessibleLabel: label,
    action: { kind: 'input', name, value: String(index) } as const,
  });
  return [
    ...(hasDiff ? [link('openDiff', planPageMessages.diffLink())] : []),
    ...(line === null ? [] : [link('goToLine', planPageMessages.lineLink({ line }))]),
    ...(requestId === null ? [] : [link('openRequest', planPageMessages.requestLink({ id: requestId }))]),
    ...(upid === null
      ? []
      : [
          link('openTaskLog', planPageMessages.taskLogLink()),
          {
            link: planPageMessages.copyTaskIdLink(),
            accessibleLabel: label,
            action: { kind: 'copy', text: upid } as const,
          },
          link('openGuest', planPageMessages.guestLink()),
        ]),
  ].flatMap((part, position) => (position === 0 ? [part] : [' · ', part]));
}
