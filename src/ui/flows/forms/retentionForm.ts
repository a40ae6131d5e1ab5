import { joinSentences, plainText } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { requestPreviewSchema } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../../contract/intent/jobChange.ts';
import type { BackupJob } from '../../../contract/model/storage/backupStatus.ts';
import { jobOperations } from '../../../contract/operate/jobOperations.ts';
import { keepAll } from '../../../contract/operate/retention.ts';
import type { Block } from '../../../contract/pages/page.ts';
import { describeRetention, describeSchedule } from '../../../domain/backups/describeJob.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { planHeading } from '../../drafts/planSummary.ts';
import { findingNotice } from '../../forms/findingNotices.ts';
import type { Form, FormPlan, FormPlanView, PlanNotice } from '../../forms/form.ts';
import { previewJobChange, retentionStep } from '../../operations/jobChanges.ts';
import { buttons, text } from '../../pages/blocks.ts';
import { retentionStrips } from '../../text/retentionStrips.ts';
import { retentionLoss, retentionTable } from '../../text/retentionText.ts';
import { retentionViewMessages as messages } from '../../text/retentionViewMessages.ts';
import { submitDraft } from '../approvals/submitRequest.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import type { FormLoader, FormTarget } from './formTarget.ts';
import { formTarget } from './formTarget.ts';
import { fillRetention, RetentionFields } from './retentionFields.ts';

const declaration = jobOperations.set_retention;

/** Loads the form of Set Retention. Its subject is `<cluster>/<job>`, and the preset `guests` lists VMIDs to add. */
export const loadRetentionForm: FormLoader = async (context, subject, presets) => {
  const separator = subject.lastIndexOf('/');
  const job = subject.slice(separator + 1);
  const target = formTarget(context, subject.slice(0, separator));
  if (target === null) return null;
  const record = target.entry.record.backups?.jobs?.find(({ id }) => id === job);
  const isDisabled = record?.state === 'disabled';
  const rules = new RetentionFields();
  const vmids = presets.guests ? presets.guests.split(' ').map(Number) : undefined;
  return {
    subtitle: messages.subtitle({ job: nameText(record?.comment || job), cluster: target.cluster }),
    subjects: () => describeJob(record, rules.proposed),
    expandInput: (...input) => rules.expand(...input),
    submitLabel: declaration.title,
    read: (fields) => ({
      job,
      vmids,
      retention: rules.read(fields),
      enable: isDisabled ? fields.checkbox('enable', { label: messages.enable(), width: 'full' }) : undefined,
    }),
    async plan(change) {
      const { access } = target;
      const preview = await fetchFrom(access, (client, cluster) => previewJobChange(client, cluster, change));
      if (change.retention === undefined) rules.proposed = preview.retention;
      if (preview.needs_approval || change.enable || vmids) return planJobRequest(target, change, preview);
      return {
        view: () => previewView(preview, context.clock.now()),
        submit: (didStart) =>
          startAndTrackRun(context, {
            connection: access.connection,
            cluster: access.cluster,
            didStart,
            steps: [retentionStep(preview)],
            progressTitle: declaration.progressTitle,
            targetLabel: plainText(job, 64),
            isCancellable: false,
          }),
      };
    },
  } satisfies Form<JobChange>;
};

/** Says what the job does now, and offers to fill in a whole retention. */
function describeJob(job: BackupJob | undefined, proposed: string | null): Block[] {
  const current = job?.retention;
  const links = [
    [messages.useCurrent(), current],
    [messages.useProposed(), proposed === current ? null : proposed],
    [messages.keepAll(), current === keepAll ? null : keepAll],
  ] as const;
  const settings = joinSentences(
    job?.storage
      ? messages.job({ schedule: describeSchedule(job.schedule), storage: nameText(job.storage) })
      : null,
    current === undefined ? null : messages.keepsNow({ retention: describeRetention(current) }),
  );
  return [
    text(settings),
    buttons(
      ...links.map(([label, retention]) => (retention ? { label, action: fillRetention(retention) } : null)),
    ),
  ];
}

/** Returns the plan that makes a previewed change through an approval request. */
export function planJobRequest(
  { context, entry }: FormTarget,
  input: JobChange,
  preview: RetentionPreview,
): FormPlan {
  const change = { ...input, retention: preview.retention ?? undefined };
  return {
    view: () => previewView(preview, context.clock.now()),
    async submit(didStart) {
      const access = await checkClusterAccess(context, entry.id, declaration.title, 'set_retention');
      if (access === null) return;
      const { cluster } = access;
      const subject = { action: 'set_retention', cluster, vmid: 0, kind: 'unknown', name: preview.job };
      const isSubmitted = await submitDraft(context, access, declaration.title, {
        hasSameSubject: ({ action, name }) => action === subject.action && name === subject.name,
        preview: async () =>
          requestPreviewSchema.parse({
            ...subject,
            blocker: preview.blocker,
            retention: preview,
            ranked_findings: preview.ranked_findings,
          }),
        create: (intent, reason) =>
          intent.call(intentRoutes.createRetentionRequest, {
            body: { cluster, change, reason },
            timeoutMs: longTimeoutMs,
          }),
      });
      if (isSubmitted) didStart(null);
    },
  };
}

function previewView(preview: RetentionPreview, nowMs: number): FormPlanView {
  const { job, blocker, notes, needs_approval: needsApproval, ranked_findings: ranked } = preview;
  const removes = preview.guests.some(({ removed }) => removed > 0);
  const notices = (tone: PlanNotice['tone'], texts: readonly string[]): PlanNotice[] =>
    texts.map((text) => ({ tone, text: plainText(text, 600) }));
  return {
    blocks: [planHeading(messages.heading({ job: plainText(job, 64) }), null)],
    notices: [
      ...notices('fail', blocker === null ? [] : [blocker.message]),
      ...(ranked === undefined
        ? [
            ...notices('warn', needsApproval ? [retentionLoss(preview), messages.needsApproval()] : []),
            ...notices('neutral', notes),
          ]
        : ranked.map(findingNotice)),
    ],
    illustration: retentionStrips(preview, nowMs),
    picture: removes ? retentionTable(preview) : null,
    isDestructive: removes,
  };
}
