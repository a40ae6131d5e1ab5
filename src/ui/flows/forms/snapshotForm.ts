import { formatNameList } from '../../../base/format.ts';
import { groupBy } from '../../../base/groupBy.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { snapshot as declaration } from '../../../contract/operate/guest/snapshots.ts';
import { removalDateIn, withRemovalDate } from '../../../domain/snapshots/removalDate.ts';
import { formatGuestTitle } from '../../changes/planText.ts';
import { isRunSuccessful } from '../../changes/runStates.ts';
import { planHeading, summaryFacts } from '../../drafts/planSummary.ts';
import { optional, wholeNumber } from '../../drafts/settingInputs.ts';
import type { Form, FormPlan, PlanNotice } from '../../forms/form.ts';
import { type FormFields, textUpTo } from '../../forms/formFields.ts';
import { formMessages } from '../../forms/formMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { operationCommandMessages } from '../operations/operationCommandMessages.ts';
import { startAndTrackRun } from '../operations/trackRun.ts';
import { checkSteps, textOption } from './checkedSteps.ts';
import { type FormLoader, type FormTarget, formTarget } from './formTarget.ts';
import { replaceRunWithGuest } from './returnToGuest.ts';
import { snapshotMessages as messages } from './snapshotMessages.ts';

/** The form of Take Snapshot. Its subject is a guest, or else the preset `guests` lists the IDs of several. */

interface Snapshot {
  readonly name: string;
  readonly description: string;
  readonly removalDate: string | undefined;
  readonly includesRam: boolean;
}

/** The selected guests of one cluster. */
interface Batch {
  readonly target: FormTarget;
  readonly guests: readonly Guest[];
}

/** Leaves room for the line with the removal date. */
const maxDescriptionLength = 970;
const maxListedGuests = 12;

export const loadSnapshotForm: FormLoader = async (context, subject, presets) => {
  const { model, clock } = context;
  const ids = subject.startsWith('guest:') ? [subject] : presets.guests?.split(' ');
  if (ids === undefined) throw new UserFacingError(messages.selectionLost());
  const batches = [...groupBy(ids, (id) => model.clusterIdOf(id) ?? '')].flatMap(([clusterId, members]) => {
    const target = formTarget(context, clusterId);
    const guests = members.flatMap((id) => model.guest(id) ?? []);
    return target === null || guests.length === 0 ? [] : { target, guests };
  });
  const guests = batches.flatMap((batch) => batch.guests);
  const [first] = guests;
  if (first === undefined) return null;
  const initialName = declaration.defaultOptions?.(first, new Date(clock.now())).name;
  return {
    subtitle: formMessages.onCluster({
      subject: labelOf(guests),
      cluster: formatNameList(
        batches.map(({ target }) => target.cluster),
        3,
      ),
    }),
    submitLabel: declaration.title,
    read: (fields) => snapshotFields(fields, initialName, guests, clock.now()),
    plan: (snapshot) => planSnapshot(batches, snapshot, ids.length - guests.length),
  } satisfies Form<Snapshot>;
};

function labelOf(guests: readonly Guest[]): string {
  const [first] = guests;
  return first !== undefined && guests.length === 1
    ? formatGuestTitle(first)
    : operationCommandMessages.guestCount({ count: guests.length });
}

function snapshotFields(
  fields: FormFields,
  initialName: string | undefined,
  guests: readonly Guest[],
  nowMs: number,
): Snapshot {
  const name = fields.text('name', {
    label: messages.name(),
    initial: initialName,
    parse: textOption(declaration.options.name),
  });
  const days = fields.text('days', {
    label: messages.removeAfter(),
    unit: messages.days(),
    placeholder: messages.never(),
    parse: optional(wholeNumber(1, 3_650)),
  });
  const description = fields.text('description', {
    label: messages.description(),
    control: 'lines',
    width: 'full',
    placeholder: formMessages.optional(),
    parse: textUpTo(maxDescriptionLength),
  });
  // It is offered for a stopped VM too, because the VM may have just started. The server reads its current state.
  const includesRam =
    guests.some(({ kind }) => kind === 'qemu') &&
    fields.checkbox('ram', { label: messages.includeRam(), hint: messages.includeRamHint(), width: 'full' });
  return {
    name: name ?? '',
    description: description ?? '',
    removalDate: days === undefined ? undefined : removalDateIn(days, nowMs),
    includesRam,
  };
}

function stepsFor(guests: readonly Guest[], { name, description, removalDate, includesRam }: Snapshot) {
  const text = removalDate === undefined ? description : withRemovalDate(description, removalDate);
  return guests.map((guest) => ({
    operation: 'snapshot' as const,
    vmid: guest.vmid,
    name: guest.name,
    options: {
      name,
      ...(text === '' ? {} : { description: text }),
      ...(includesRam && guest.kind === 'qemu' ? { with_memory: true } : {}),
    },
  }));
}

async function planSnapshot(
  batches: readonly Batch[],
  snapshot: Snapshot,
  missingCount: number,
): Promise<FormPlan> {
  const guests = batches.flatMap((batch) => batch.guests);
  const checks = await Promise.all(
    batches.map((batch) =>
      checkSteps(batch.target, stepsFor(batch.guests, snapshot), {
        snapshot_exists: 'name',
        name_reserved: 'name',
      }),
    ),
  );
  // One cluster's refusal does not prevent the snapshots in the others.
  const isRefused = checks.every((found) => found.some(({ tone }) => tone === 'fail'));
  const notices = checks
    .flat()
    .map(
      (notice): PlanNotice => (notice.tone === 'fail' && !isRefused ? { ...notice, tone: 'warn' } : notice),
    );
  if (missingCount > 0) notices.push({ tone: 'warn', text: messages.guestsMissing({ count: missingCount }) });
  if (snapshot.removalDate !== undefined) notices.push({ tone: 'neutral', text: messages.removalNote() });
  const blocks = [
    planHeading(messages.heading({ name: snapshot.name }), null),
    summaryFacts([
      [
        messages.guests({ count: guests.length }),
        formatNameList(guests.map(formatGuestTitle), maxListedGuests),
      ],
      [messages.content(), snapshot.includesRam ? messages.withRam() : messages.disksOnly()],
      [messages.removeAfter(), snapshot.removalDate],
    ]),
  ];
  return {
    view: () => ({ blocks, notices }),
    async submit(didStart) {
      const only = guests.length === 1 ? guests[0] : undefined;
      let runPageKey: string | null = null;
      await Promise.all(
        batches.map(({ target, guests: members }) =>
          startAndTrackRun(target.context, {
            connection: target.access.connection,
            cluster: target.access.cluster,
            didStart(pageKey) {
              runPageKey = pageKey;
              didStart(pageKey);
            },
            async report(run) {
              if (only && isRunSuccessful(run))
                await replaceRunWithGuest(target, only, runPageKey, 'snapshots');
              return false;
            },
            steps: stepsFor(members, snapshot),
            progressTitle: declaration.progressTitle,
            targetLabel: labelOf(members),
            isCancellable: members.length > 1,
          }),
        ),
      );
    },
  };
}
