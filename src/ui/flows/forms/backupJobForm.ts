import { plainText } from '../../../base/text.ts';
import { guestTitle } from '../../../contract/guestName.ts';
import {
  createBackupJob as declaration,
  defaultBackupSchedule,
} from '../../../contract/operate/guest/backupJobs.ts';
import type { GuestOperationOptions } from '../../../contract/operate/guest/guestOperations.ts';
import { keepAll } from '../../../contract/operate/retention.ts';
import { alarmMessages } from '../../../domain/alarms/alarmMessages.ts';
import { proposeJobStorage } from '../../../domain/alarms/rules/jobStorage.ts';
import { planHeading } from '../../drafts/planSummary.ts';
import { optional } from '../../drafts/settingInputs.ts';
import type { Form, FormPlan } from '../../forms/form.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { newJobChange, previewJobChange } from '../../operations/jobChanges.ts';
import { retentionStrips } from '../../text/retentionStrips.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import { operationCommandMessages } from '../operations/operationCommandMessages.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { backupJobFormMessages as messages } from './backupJobFormMessages.ts';
import { checkSteps, textOption } from './checkedSteps.ts';
import { type FormLoader, type FormTarget, formTarget } from './formTarget.ts';
import { RetentionFields } from './retentionFields.ts';
import { planJobRequest } from './retentionForm.ts';

interface NewJob {
  readonly backsUpNow: boolean;
  readonly guests: readonly { readonly vmid: number; readonly name: string | null }[];
  readonly options: GuestOperationOptions<'create_backup_job'>;
}

/** Loads the form of Create Backup Job. Its subject is a cluster, and the preset `guests` lists VMIDs. */
export const loadBackupJobForm: FormLoader = async (context, clusterId, presets) => {
  const { model } = context;
  const target = formTarget(context, clusterId);
  if (target === null) return null;
  const selected = presets.guests?.split(' ').map(Number) ?? [];
  const uncovered = target.entry.record.backups?.uncoveredVmids ?? [];
  const suggested = [...selected, ...uncovered].map((vmid) => model.guestId(clusterId, vmid));
  const guests = [...new Set([...suggested, ...model.index(clusterId).ids.guest])].flatMap(
    (id) => model.guest(id) ?? [],
  );
  const [first] = guests;
  if (first === undefined) throw new UserFacingError(messages.noGuests());
  const { choices, unavailableReason } = await fetchFrom(target.access, (client) =>
    client.optionChoices(first, 'create_backup_job', 'storage', {}),
  );
  if (unavailableReason !== null) throw new UserFacingError(unavailableReason);
  const suggestion = proposeJobStorage(
    model,
    clusterId,
    selected.length > 0 ? selected : [first.vmid],
  )?.storage;
  // After a reload of the page, the model does not have the server's capabilities yet.
  const me = await fetchFrom(target.access, (client) => client.me());
  const hasRetention = me.guarded_actions.includes('set_retention');
  const rules = new RetentionFields();
  return {
    expandInput: (...input) => rules.expand(...input),
    subtitle: target.cluster,
    submitLabel: declaration.title,
    read(fields) {
      const storage = fields.select('storage', {
        label: messages.storage(),
        initial: suggestion ?? '',
        ...(suggestion === undefined && { hint: alarmMessages.noJobStorage() }),
        options: choices.map(({ value, detail }) => ({
          value,
          label: plainText(value, 100),
          ...(detail !== null && { detail }),
        })),
      });
      const job = fields.text('job', {
        label: messages.job(),
        placeholder: formMessages.optional(),
        parse: optional(textOption(declaration.options.job)),
      });
      const schedule = fields.text('schedule', {
        label: messages.schedule(),
        hint: declaration.options.schedule.description,
        width: 'full',
        initial: defaultBackupSchedule,
        parse: textOption(declaration.options.schedule),
      });
      const vmids = new Set(
        fields.checklist('guests', {
          label: messages.guests(),
          options: guests.map((guest) => ({ value: String(guest.vmid), label: guestTitle(guest) })),
          initial: [],
          minCount: 1,
        }),
      );
      const backsUpNow = fields.checkbox('now', { label: messages.now(), width: 'full' });
      const retention = hasRetention ? rules.read(fields) : undefined;
      return {
        backsUpNow,
        guests: guests.flatMap(({ vmid, name }) => (vmids.has(String(vmid)) ? { vmid, name } : [])),
        options: {
          storage: storage ?? '',
          schedule: schedule ?? '',
          ...(job !== undefined && { job }),
          ...(retention !== undefined && { retention }),
        },
      };
    },
    plan: (job) => (hasRetention ? planWithRetention(target, job, rules) : planJob(target, job)),
  } satisfies Form<NewJob>;
};

async function planWithRetention(target: FormTarget, job: NewJob, rules: RetentionFields): Promise<FormPlan> {
  const change = newJobChange(job.options, job.guests);
  const preview = await fetchFrom(target.access, (client, cluster) =>
    previewJobChange(client, cluster, change),
  );
  if (change.retention === undefined) rules.proposed = preview.retention;
  if (!preview.needs_approval) {
    const options = { ...job.options, retention: preview.retention ?? keepAll };
    const plan = await planJob(target, { ...job, options }, preview.space_notes);
    return {
      ...plan,
      view: () => ({ ...plan.view(), illustration: retentionStrips(preview, target.context.clock.now()) }),
    };
  }
  const plan = planJobRequest(target, change, preview);
  if (!job.backsUpNow) return plan;
  const view = plan.view();
  return {
    ...plan,
    view: () => ({
      ...view,
      notices: [...view.notices, { tone: 'warn', text: messages.notNow(), field: 'now' }],
    }),
  };
}

async function planJob(
  target: FormTarget,
  { guests, options, backsUpNow }: NewJob,
  notes: readonly string[] = [],
): Promise<FormPlan> {
  const { context, access } = target;
  const count = guests.length;
  const steps = guests.map((guest) => ({ operation: 'create_backup_job' as const, ...guest, options }));
  const backups = guests.map((guest, index) => ({
    operation: 'backup' as const,
    ...guest,
    options: { storage: options.storage, at_limit: 'exceed' },
    depends_on: [index],
  }));
  const notices = await checkSteps(target, steps, { invalid_schedule: 'schedule', job_exists: 'job' });
  for (const note of notes) notices.push({ tone: 'neutral', text: plainText(note, 400) });
  return {
    view: () => ({
      blocks: [planHeading(messages.heading({ count }), null)],
      // An invalid schedule is refused once for each guest.
      notices: [...new Map(notices.map((notice) => [notice.finding ?? notice.text, notice])).values()],
    }),
    submit: (didStart) =>
      startAndTrackRun(context, {
        connection: access.connection,
        cluster: access.cluster,
        didStart,
        steps: backsUpNow ? [...steps, ...backups] : steps,
        progressTitle: declaration.progressTitle,
        targetLabel: operationCommandMessages.guestCount({ count }),
        isCancellable: count > 1,
      }),
  };
}
