import { findingKey } from '../../contract/operate/finding.ts';
import { type FormField, noticeIcons } from '../../contract/pages/form.ts';
import type { Block, FormBlock, Span } from '../../contract/pages/page.ts';
import type { ActionButton, Banner } from '../../contract/pages/pageElements.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { lines, pageButton, text, verdictBanner } from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { toPreview } from '../preview/toPreview.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { FormPlanView, PlanNotice } from './form.ts';
import type { FormFields } from './formFields.ts';
import { formMessages as messages } from './formMessages.ts';
import type { FormPlanner } from './formPlanner.ts';

/** What a form's page shows in addition to the planner's state. */
export interface FormPageState {
  readonly title: string;
  readonly nowMs: number;
  readonly isSubmitting: boolean;
  readonly isRestored: boolean;
  readonly submitFailure: string | null;
  /** An empty name selects the first text field. */
  readonly focus: NonNullable<FormBlock['focus']>;
}

/** Whether a plan may be applied. */
export function canSubmit({ notices, hasNoChanges }: FormPlanView): boolean {
  return hasNoChanges !== true && notices.every(({ tone }) => tone !== 'fail');
}

/** Builds the page of a form. */
export function formContent(planner: FormPlanner, page: FormPageState): PageContent {
  const { form } = planner;
  const { title } = page;
  const block = form && formBlock(planner, page, form.submitLabel);
  const picture = planner.currentCheck()?.plan?.view().picture;
  const placeholder =
    planner.loadFailure === null && !planner.isSubjectMissing
      ? [{ id: 'loading', ...text([{ muted: commonMessages.checking() }]) }]
      : [];
  return {
    tab: form === null ? title : `${title}: ${form.subtitle}`,
    title,
    subtitle: form?.subtitle ?? '',
    state: page.isRestored ? [{ badge: messages.draftRestored(), tone: 'neutral' }] : '',
    buttons: [],
    banners: [...problemBanners(planner), ...(planner.check?.plan?.view().banners ?? [])],
    summary: block === null ? '' : `${block.planTitle}: ${block.planState.label}`,
    blocks:
      block === null
        ? placeholder
        : [{ id: 'form', ...block }, ...(picture ? [{ id: 'picture', ...picture }] : [])],
  };
}

function problemBanners({ loadFailure, isSubjectMissing }: FormPlanner): Banner[] {
  if (isSubjectMissing)
    return [
      verdictBanner(
        'form/missing',
        { tone: 'unknown', icon: 'question' },
        messages.subjectMissing(),
        messages.subjectMissingReason(),
      ),
    ];
  if (loadFailure === null) return [];
  const banner = verdictBanner(
    'form/failed',
    { tone: 'fail', icon: 'error' },
    messages.loadFailed(),
    loadFailure,
  );
  return [{ ...banner, buttons: [pageButton('reload', messages.checkAgain())] }];
}

function formBlock(planner: FormPlanner, page: FormPageState, submitLabel: string): FormBlock {
  const { fields } = planner.read();
  const current = planner.currentCheck();
  const isComplete = fields.invalid.length === 0;
  // The previous plan stays visible while the next one is made, so that the page does not jump with every key.
  const view = isComplete ? (planner.check?.plan?.view() ?? null) : null;
  const failure = current?.failure ?? null;
  // A value from a draft or a command may be among the options that are still loading.
  const isLoading = (field: FormField): boolean => planner.isBusy && field.control === 'select';
  const needsInput = !fields.invalid.every(isLoading);
  const planState = stateOf(planner, page, needsInput, current?.plan == null ? null : view);
  const isReady = current !== null && view !== null && canSubmit(view) && !page.isSubmitting;
  const notices: PlanNotice[] = [
    ...(view?.notices ?? []),
    ...(failure === null ? [] : [{ tone: 'fail', text: failure } as const]),
    ...(page.submitFailure === null
      ? []
      : [{ tone: 'fail', text: `${messages.submitFailed()} ${page.submitFailure}` } as const]),
  ];
  const isBlocked =
    !planner.isBusy && (failure !== null || planState.tone === 'fail' || planState.tone === 'unknown');
  const links: (ActionButton | false)[] = [
    (isBlocked || view?.idleLabel !== undefined) && pageButton('reload', messages.checkAgain()),
    view !== null &&
      (view.hasNoChanges !== true || view.idleLabel !== undefined) &&
      planner.check?.plan?.save !== undefined &&
      pageButton('save', messages.saveAsDocument()),
    planner.form?.open !== undefined && pageButton('open', messages.openPlan()),
    Object.keys(planner.draft.edits).length > 0 && pageButton('reset', messages.reset()),
  ];
  const allFields = fields.sections.flatMap((section) => section.fields);
  const subjects = planner.form?.subjects?.(fields);
  const focused =
    fields.find(planner.form?.fieldAliases?.[page.focus.field] ?? page.focus.field) ??
    // Focusing a field would scroll the subjects out of view.
    allFields.find(({ control }) => control === 'text' && subjects === undefined);
  return {
    kind: 'form',
    ...(subjects && { subjects }),
    ...(view?.illustration && { illustration: view.illustration }),
    sections: fields.sections.map((section) => ({
      ...section,
      fields: section.fields.map((field) => ({
        ...field,
        notices: [
          ...(isLoading(field) ? [] : field.notices),
          ...(view?.notices ?? []).filter((notice) => notice.field === field.name),
        ],
      })),
    })),
    isLocked: page.isSubmitting,
    focus: focused === undefined ? null : { field: focused.name, request: page.focus.request },
    planTitle: messages.plan(),
    planState,
    isPlanStale: current === null && view !== null,
    plan: [
      ...(needsInput ? missingFields(fields) : planBlocks(view)).toSpliced(
        1,
        0,
        ...previewBlocks(notices, page.nowMs),
      ),
      ...notices.filter(({ finding }) => finding === undefined).flatMap(noticeBlocks),
      ...(view?.details ?? []),
    ],
    submit: {
      label: view?.submitLabel ?? submitLabel,
      isDestructive: view?.isDestructive === true,
      disabledReason: isReady ? null : planState.label,
      action: { kind: 'input', name: 'submit', value: String(planner.check?.id ?? '') },
    },
    links: links.filter((link) => link !== false),
  };
}

function planBlocks(view: FormPlanView | null): readonly Block[] {
  return view?.hasNoChanges === true && view.blocks.length === 0
    ? [text([{ muted: messages.changeAValue() }])]
    : (view?.blocks ?? []);
}

/** The preview follows the plan's heading, so that the worst consequence needs no scrolling. */
function previewBlocks(notices: readonly PlanNotice[], nowMs: number): Block[] {
  const findings = notices.flatMap(({ finding }) => finding ?? []);
  return findings.length === 0 ? [] : [{ kind: 'preview', ...toPreview(findings, { nowMs }) }];
}

function missingFields({ invalid }: FormFields): Block[] {
  const links = invalid.map(({ name, label }): Span[] => [
    { link: label, action: { kind: 'input', name: 'focus', value: name } },
  ]);
  return [text([{ muted: messages.completeFields() }]), lines(links)];
}

function noticeBlocks({ tone, text: message, blocks = [] }: PlanNotice): Block[] {
  return [text([{ icon: noticeIcons[tone], tone, label: '' }, message]), ...blocks];
}

/** @param view the plan for the current values, if there is one. */
function stateOf(
  planner: FormPlanner,
  page: FormPageState,
  needsInput: boolean,
  view: FormPlanView | null,
): StateView {
  const state = (label: string, tone: Tone, icon: string): StateView => ({
    ...notReportedState(),
    label,
    tone,
    icon,
    explanation: '',
  });
  if (page.isSubmitting) return state(messages.submitting(), 'busy', 'sync');
  if (needsInput) return state(messages.incomplete(), 'off', 'edit');
  if (planner.isBusy) return state(messages.checking(), 'busy', 'sync');
  if (view === null) return state(messages.notChecked(), 'unknown', 'question');
  if (view.notices.some(({ tone }) => tone === 'fail')) return state(messages.blocked(), 'fail', 'error');
  if (view.hasNoChanges === true) return state(view.idleLabel ?? messages.noChanges(), 'off', 'dash');
  const warnings = view.notices.filter(({ tone }) => tone === 'warn');
  const count = new Set(warnings.map((notice) => (notice.finding ? findingKey(notice.finding) : notice)))
    .size;
  return count === 0
    ? state(messages.ready(), 'ok', 'pass')
    : state(messages.warnings({ count }), 'warn', 'warning');
}
