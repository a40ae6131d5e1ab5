import { plainText } from '../../../base/text.ts';
import { ServerRejectionError } from '../../../client/apiCaller.ts';
import type { AccessNeed } from '../../../contract/access/clusterAccess.ts';
import type { DocumentGuest } from '../../../contract/intent/intentDocument.ts';
import { optionOfField } from '../../../contract/intent/options/guestOptions.ts';
import type { PlanFinding, PlanVerdict } from '../../../contract/intent/plan.ts';
import type { IntentRun } from '../../../contract/intent/run.ts';
import type { Finding } from '../../../contract/operate/finding.ts';
import type { Block } from '../../../contract/pages/page.ts';
import { accessButton, levelFor } from '../../access/accessButton.ts';
import { rightsMessages } from '../../access/rightsMessages.ts';
import { changeText, haChanges, haConsequenceText } from '../../changes/planText.ts';
import { isRunSuccessful } from '../../changes/runStates.ts';
import { draftMessages } from '../../drafts/draftMessages.ts';
import { findingNotices } from '../../forms/findingNotices.ts';
import type { FormPlan, FormPlanView, PlanNotice } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { buttons, lines } from '../../pages/blocks.ts';
import type { IntentSession } from '../../plans/intentSession.ts';
import { runPageKey } from '../../plans/planPage.ts';
import { Draft, withDrafts } from '../drafts/draft.ts';
import { confirmProtectedClusters } from '../drafts/reviewDrafts.ts';
import { showRunProgress, showRunResult } from '../intent/applyPlan.ts';
import type { FormTarget } from './formTarget.ts';

/** The plan of a form that creates or edits a guest through an intent document. */

/** An entry whose run has succeeded. */
export interface AppliedEntry {
  readonly run: IntentRun;
  readonly changes: PlanVerdict['changes'];
  /** The key of the run's page, which has replaced the form. */
  readonly pageKey: string | null;
}

export interface IntentPlanOptions {
  readonly title: string;
  readonly entry: DocumentGuest;
  readonly password?: string | undefined;
  /** Returns the form's field for a finding. */
  fieldOf(finding: PlanFinding): string | undefined;
  describe(verdict: PlanVerdict): Pick<FormPlanView, 'blocks' | 'notices' | 'submitLabel'>;
  /** Replaces the notification of a successful run. */
  reportSuccess?(result: AppliedEntry): Promise<void>;
}

/** Converts a finding of the server. A verdict that this version does not know blocks the form. */
export function findingNotice(
  { code, verdict, message }: PlanFinding,
  field: string | undefined,
): PlanNotice {
  const tone = verdict === 'permitted' ? 'neutral' : verdict === 'warning' ? 'warn' : 'fail';
  // The document is generated, so only an older server finds it invalid.
  const text =
    code === 'payload_invalid' ? draftMessages.serverTooOld() : withFormLabels(plainText(message, 400));
  return { tone, text, field: tone === 'neutral' ? undefined : field };
}

/** Returns the refusals among the results of a check, and the findings for its preview. */
export function checkNotices(
  {
    findings: results,
    ranked_findings: ranked,
  }: { readonly findings: readonly PlanFinding[]; readonly ranked_findings?: readonly Finding[] | undefined },
  fieldOf: (result: PlanFinding) => string | undefined,
): PlanNotice[] {
  const notices = results.map((result) => findingNotice(result, fieldOf(result)));
  if (ranked === undefined) return notices;
  return [
    ...notices.filter(({ tone }) => tone === 'fail'),
    ...findingNotices(ranked, ({ explanation }) => {
      const result = results.find(({ message }) => message === explanation);
      return result && fieldOf(result);
    }).map((notice) => ({ ...notice, text: withFormLabels(notice.text) })),
  ];
}

/** Replaces the names that documents use for options, such as `cloud_init.ssh_keys`, with their labels in the form. */
function withFormLabels(text: string): string {
  return text.replace(
    /^[a-z]+(?:[._][a-z\d]+)+(?= )/,
    (name) => (optionOfField('qemu', name) ?? optionOfField('lxc', name))?.formLabel ?? name,
  );
}

/** Returns the notice that offers the rights for a need. */
export function accessNotices(clusterId: string, need: AccessNeed | null): PlanNotice[] {
  return need === null
    ? []
    : [
        {
          tone: 'neutral',
          text: `${rightsMessages.planRefused()}.`,
          blocks: [buttons(accessButton(clusterId, need))],
        },
      ];
}

/** Returns a plan that offers the rights for a need, if the server refused to plan without them. Rethrows other errors. */
export function refusedPlan(error: unknown, clusterId: string, need: AccessNeed): FormPlan {
  const isRefused =
    error instanceof UserFacingError &&
    error.cause instanceof ServerRejectionError &&
    error.cause.reason === 'permission_missing';
  if (!isRefused) throw error;
  return {
    view: () => ({
      blocks: [],
      notices: [{ tone: 'fail', text: error.message }, ...accessNotices(clusterId, need)],
    }),
    submit: () => Promise.reject(error),
  };
}

/** Plans one entry. Each plan has its own document, so it can never apply other values than it shows. */
export async function planIntent(
  { context, entry }: FormTarget,
  options: IntentPlanOptions,
): Promise<FormPlan> {
  const draft = new Draft(context, entry, options.title);
  const reference = context.plans.retain(draft.document);
  const { session } = draft.document;
  await draft.plan([options.entry], options.password);
  const verdict = session.verdict(0);
  if (verdict === undefined) {
    reference.dispose();
    throw new UserFacingError(session.failure ?? draftMessages.serverTooOld());
  }
  return {
    view: () => viewOf(session, verdict, options, entry.id),
    isOutdated: () => ['expired', 'clusterChanged'].includes(session.status().kind),
    submit: (didStart) => withDrafts([draft], () => apply(draft, options, didStart)),
    save: () => draft.save(),
    dispose: () => reference.dispose(),
  };
}

/** The blockers that the findings explain, or that the next plan resolves. */
const explainedBlockers = ['blockedChanges', 'noChanges', 'expired', 'clusterChanged', 'submitting'];

function viewOf(
  session: IntentSession,
  verdict: PlanVerdict,
  options: IntentPlanOptions,
  clusterId: string,
): FormPlanView {
  const own = options.describe(verdict);
  const findings = [
    ...checkNotices(verdict, options.fieldOf),
    ...accessNotices(clusterId, levelFor(verdict.findings)),
  ];
  const blockers = session.blockers();
  const isExplained = findings.some(({ tone }) => tone === 'fail');
  const blocker = blockers.find(
    ({ code }) => !explainedBlockers.includes(code) || (code === 'blockedChanges' && !isExplained),
  );
  const parameters: Block = {
    kind: 'section',
    title: formMessages.parameters(),
    isCollapsed: true,
    blocks: [lines(verdict.changes.map((change) => changeText(change, 200)))],
  };
  return {
    ...own,
    notices: [
      ...(blocker === undefined ? [] : [{ tone: 'fail', text: blocker.text } as const]),
      ...findings,
      ...(verdict.ranked_findings ? [] : haChanges(verdict)).map(
        (effect) => ({ tone: 'neutral', text: haConsequenceText(effect) }) as const,
      ),
      ...own.notices,
    ],
    details: verdict.changes.length === 0 ? [] : [parameters],
    banners: session.view().header.banners.filter(({ buttons }) => buttons.length > 0),
    hasNoChanges: blockers.some(({ code }) => code === 'noChanges'),
  };
}

async function apply(
  draft: Draft,
  options: IntentPlanOptions,
  didStart: (runPageKey: string) => void,
): Promise<void> {
  const { context, document } = draft;
  const { session } = document;
  const { plan } = session;
  if (plan === null) return;
  // The form is the confirmation, except on a protected cluster.
  if (
    !(await confirmProtectedClusters(context, [{ draft, plan, cluster: session.plannedClusterName() ?? '' }]))
  )
    return;
  const follower = await session.apply();
  const pageKey = session.runLocation && runPageKey(session.runLocation);
  if (pageKey !== null) didStart(pageKey);
  const run = await showRunProgress(context, document, follower);
  if (run === null) return;
  const { reportSuccess } = options;
  // The notification may stay open for a long time, and its buttons need the draft.
  void withDrafts([draft], () =>
    isRunSuccessful(run) && reportSuccess
      ? reportSuccess({ run, pageKey, changes: plan.verdicts.flatMap(({ changes }) => changes) })
      : showRunResult(context, document, run),
  );
}
