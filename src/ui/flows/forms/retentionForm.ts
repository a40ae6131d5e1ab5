import { plainText } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { requestPreviewSchema } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { JobChange, RetentionPreview } from '../../../contract/intent/jobChange.ts';
import { jobOperations } from '../../../contract/operate/jobOperations.ts';
import { planHeading } from '../../drafts/planSummary.ts';
import { optional } from '../../drafts/settingInputs.ts';
import type { Form, FormPlan, FormPlanView, PlanNotice } from '../../forms/form.ts';
import type { FormFields } from '../../forms/formFields.ts';
import { previewJobChange, retentionStep } from '../../operations/jobChanges.ts';
import { retentionLoss, retentionTable } from '../../text/retentionText.ts';
import { retentionViewMessages as messages } from '../../text/retentionViewMessages.ts';
import { submitDraft } from '../approvals/submitRequest.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { textOption } from './checkedSteps.ts';
import type { FormLoader, FormTarget } from './formTarget.ts';
import { formTarget } from './formTarget.ts';

const declaration = jobOperations.set_retention;

/** Loads the form of Set Retention. Its subject is `<cluster>/<job>`, and the preset `guests` lists VMIDs to add. */
export const loadRetentionForm: FormLoader = async (context, subject, presets) => {
  const separator = subject.lastIndexOf('/');
  const job = subject.slice(separator + 1);
  const target = formTarget(context, subject.slice(0, separator));
  if (target === null) return null;
  const isDisabled = target.entry.record.backups?.jobs?.some(
    ({ id, state }) => id === job && state === 'disabled',
  );
  const vmids = presets.guests ? presets.guests.split(' ').map(Number) : undefined;
  return {
    subtitle: target.cluster,
    submitLabel: declaration.title,
    read: (fields) => ({
      job,
      vmids,
      retention: retentionField(fields),
      enable: isDisabled && fields.checkbox('enable', { label: messages.enable(), width: 'full' }),
    }),
    async plan(change) {
      const { access } = target;
      const preview = await fetchFrom(access, (client, cluster) => previewJobChange(client, cluster, change));
      if (preview.needs_approval || change.enable || vmids) return planJobRequest(target, change, preview);
      return {
        view: () => previewView(preview),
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

/** Declares the field for a retention. If it is empty, the aggregator proposes one. */
export function retentionField(fields: FormFields): string | undefined {
  return fields.text('retention', {
    label: messages.retention(),
    hint: messages.hint(),
    placeholder: messages.proposed(),
    width: 'full',
    parse: optional(textOption(declaration.options.retention)),
  });
}

/** Returns the plan that makes a previewed change through an approval request. */
export function planJobRequest(
  { context, entry }: FormTarget,
  input: JobChange,
  preview: RetentionPreview,
): FormPlan {
  const change = { ...input, retention: preview.retention ?? undefined };
  return {
    view: () => previewView(preview),
    async submit(didStart) {
      const access = await checkClusterAccess(context, entry.id, declaration.title, 'set_retention');
      if (access === null) return;
      const { cluster } = access;
      const subject = { action: 'set_retention', cluster, vmid: 0, kind: 'unknown', name: preview.job };
      const isSubmitted = await submitDraft(context, access, declaration.title, {
        hasSameSubject: ({ action, name }) => action === subject.action && name === subject.name,
        preview: async () =>
          requestPreviewSchema.parse({ ...subject, blocker: preview.blocker, retention: preview }),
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

function previewView(preview: RetentionPreview): FormPlanView {
  const { job, blocker, notes, needs_approval: needsApproval } = preview;
  const notices = (tone: PlanNotice['tone'], texts: readonly string[]): PlanNotice[] =>
    texts.map((text) => ({ tone, text: plainText(text, 600) }));
  return {
    blocks: [planHeading(messages.heading({ job: plainText(job, 64) }), null)],
    notices: [
      ...notices('fail', blocker === null ? [] : [blocker.message]),
      ...notices('warn', needsApproval ? [retentionLoss(preview), messages.needsApproval()] : []),
      ...notices('neutral', notes),
    ],
    picture: retentionTable(preview),
    isDestructive: needsApproval,
  };
}
