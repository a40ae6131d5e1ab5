import { decodeConfig } from '../../../base/decodeConfig.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import type { RecoveryChoices, RecoveryPlan, RecoveryProgress } from '../../../contract/operate/recovery.ts';
import {
  type RecoveryPlanRequest,
  recoveryRoutes as routes,
} from '../../../contract/operate/recoveryRoutes.ts';
import type { Banner } from '../../../contract/pages/pageElements.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import { toFleetId } from '../../../domain/model/fleetIds.ts';
import { isWritesDisabledCode } from '../../changes/intentErrors.ts';
import { findingNotices } from '../../forms/findingNotices.ts';
import type { Form, FormPlanView, PlanNotice } from '../../forms/form.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { lines, text, verdictBanner } from '../../pages/blocks.ts';
import { describeUnlisted, parsePlanFile, toPlanFile } from '../../recovery/planFile.ts';
import { proposeTarget } from '../../recovery/proposeTarget.ts';
import { recoveryFields, toFieldValues } from '../../recovery/recoveryFields.ts';
import { recoveryStates } from '../../recovery/recoveryPage.ts';
import { expandSelection, guestNotices, plannedGuestBlocks } from '../../recovery/recoveryPlanBlocks.ts';
import {
  isUndone,
  obstaclesOf,
  planTimeoutMs,
  roomLines,
  runLabel,
  sourceOffConfirmation,
} from '../../recovery/recoveryText.ts';
import { recoveryViewMessages as messages } from '../../recovery/recoveryViewMessages.ts';
import { fetchFrom } from '../drafts/prompts.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmIfProtected, readAccessTo } from '../operations/clusterAccess.ts';
import { recoveryPageKey } from '../recovery/openRecovery.ts';
import type { FormLoader } from './formTarget.ts';
import { accessNotices, findingNotice, refusedPlan } from './intentPlan.ts';

/** How long the form waits for the plans that compare its targets. */
const proposalTimeoutMs = 4_000;

/** How often a plan is made again while it finds no backup, as before their storage is attached. */
const recheckMs = 15_000;

/** Loads the form of Recover Guests. Its subject is the lost cluster, which may never have responded. */
export const loadRecoveryForm: FormLoader = async (context, clusterId) => {
  const { model, host } = context;
  const source = model.clusterEntry(clusterId);
  if (source === undefined) return null;
  const access = readAccessTo(context, source);
  const { recoveries } = await fetchFrom(access, ({ call }, key) =>
    call(routes.list, { query: { source: key } }),
  );
  const proposedTarget = await proposeTarget(model, source, (target) =>
    fetchFrom(access, ({ call }, key) =>
      call(routes.plan, { body: { choices: { source: key, target } }, timeoutMs: proposalTimeoutMs }),
    ),
  );
  let lastPlan: RecoveryPlan | null = null;
  const prepare = async (body: RecoveryPlanRequest): Promise<RecoveryPlan> => {
    lastPlan = await fetchFrom(access, ({ call }) => call(routes.plan, { body, timeoutMs: planTimeoutMs }));
    return lastPlan;
  };
  return {
    subtitle: clusterDisplayName(model, source),
    submitLabel: messages.title(),
    read: (fields) => recoveryFields(fields, model, source, lastPlan, proposedTarget),
    subjects: (fields) => plannedGuestBlocks(lastPlan?.guests ?? [], fields),
    expandInput: (name, value) => expandSelection(lastPlan?.guests ?? [], name, value),
    prepare,
    async open() {
      const choices = await openPlanFile(context, source.record.key);
      if (choices === undefined) return undefined;
      // The plan has the options of the fields, and says which guest each entry is for.
      const plan = await prepare({ choices });
      const unlisted = describeUnlisted(plan, choices);
      if (unlisted !== null) void host.notify('warning', unlisted);
      const entries = plan.guests.flatMap(({ chosen }) => chosen ?? []);
      return toFieldValues(entries.length === 0 ? choices : { ...choices, guests: entries });
    },
    async plan(request) {
      const targetId = toFleetId(source.connection.id, `cluster:${request.choices.target}`);
      const isDrill = request.drill === true;
      let plan: RecoveryPlan;
      try {
        plan = await prepare(request);
      } catch (error) {
        return refusedPlan(error, targetId, isDrill ? 'test_restore' : 'recovery');
      }
      const banners = recoveries
        .slice(0, 1)
        .flatMap((recovery) => (isUndone(recovery, plan) ? [] : lastRunBanner(clusterId, recovery)));
      const view = { ...planView(plan, isDrill, targetId), banners };
      const isWaiting =
        !plan.is_complete &&
        plan.guests.length > 0 &&
        plan.guests.every(
          ({ backups, is_restored: isRestored, is_moved: isMoved }) =>
            backups.length === 0 && !isRestored && !isMoved,
        );
      const dueAtMs = context.clock.now() + recheckMs;
      return {
        view: () => view,
        isOutdated: () => isWaiting && context.clock.now() > dueAtMs,
        async submit(didStart) {
          const runUuid = await start(context, source.connection.id, plan, isDrill);
          if (runUuid !== null) didStart(recoveryPageKey(source.connection.id, runUuid));
        },
        async save() {
          const file = await host.saveFile({
            title: messages.title(),
            fileName: `recover-${source.record.key}.yaml`,
            formats: ['yaml'],
            read: async () => toPlanFile(plan, request.choices),
          });
          if (file !== undefined) void host.notify('info', messages.saved({ file: file.name }));
        },
      };
    },
  } satisfies Form<RecoveryPlanRequest>;
};

async function openPlanFile({ host }: FlowContext, source: string): Promise<RecoveryChoices | undefined> {
  const opened = await host.openFile(['yaml', 'yml', 'json']);
  if (opened === undefined) return undefined;
  const { name: file, bytes } = opened;
  const content = decodeConfig(bytes);
  const parsed = parsePlanFile(file, content);
  if (Array.isArray(parsed)) {
    const line = content.slice(0, parsed[0]?.range.start).split('\n').length;
    throw new UserFacingError(messages.invalidFile({ file, line, reason: parsed[0]?.message ?? '' }));
  }
  if (parsed.source !== source)
    throw new UserFacingError(messages.otherSource({ file, source: parsed.source }));
  return parsed;
}

function lastRunBanner(id: string, recovery: RecoveryProgress): Banner {
  const time = formatDayAndTime(recovery.created_at * 1000);
  const title = (recovery.drill ? messages.lastDrill : messages.lastRecovery)({ time });
  return {
    ...verdictBanner('recovery/last', recoveryStates[recovery.state], title, recovery.summary),
    buttons: [{ label: messages.open(), action: { kind: 'recovery', id, runUuid: recovery.run_uuid } }],
  };
}

function planView(plan: RecoveryPlan, isDrill: boolean, targetId: string): FormPlanView {
  const warning = (message: string): PlanNotice => ({ tone: 'warn', text: message });
  const { ranked_findings: ranked } = plan;
  const hasWork = plan.guests.some(({ status }) => status === 'ready');
  const settings = [...new Set(plan.guests.flatMap((guest) => guest.settings))].join(', ');
  const details = [...(settings === '' ? [] : [messages.putBack({ settings })]), ...roomLines(plan)];
  return {
    blocks: plan.is_complete ? [text(plan.summary)] : [],
    notices: [
      ...(plan.is_complete ? [] : [warning(plan.summary)]),
      // Submitting offers to turn on write access.
      ...obstaclesOf(plan).map((blocker) =>
        isWritesDisabledCode(blocker.code)
          ? warning(blocker.message)
          : findingNotice(blocker, blocker.field ?? undefined),
      ),
      ...accessNotices(targetId, plan.missing_rights === undefined ? null : 'recovery'),
      // Commands to copy stay beside their sentences.
      ...guestNotices(plan).filter(({ blocks = [] }) => ranked === undefined || blocks.length > 0),
      ...(ranked === undefined ? plan.warnings.map(warning) : findingNotices(ranked)),
    ],
    hasNoChanges: !hasWork && plan.is_complete,
    idleLabel: messages.nothingLost(),
    details: [lines(details.map((muted) => [{ muted }]))],
    submitLabel: hasWork ? runLabel(plan, isDrill) : undefined,
  };
}

/** Resolves to the run's UUID, or to `null` if the user cancels. */
async function start(
  context: FlowContext,
  connectionId: string,
  plan: RecoveryPlan,
  drill: boolean,
): Promise<string | null> {
  const { choices } = plan;
  const title = runLabel(plan, drill);
  const targetId = toFleetId(connectionId, `cluster:${choices.target}`);
  const access = await checkClusterAccess(context, targetId, title, 'operate_guests');
  if (access === null) return null;
  const typed = sourceOffConfirmation(plan);
  if (typed !== null && !(await context.host.confirm(typed))) return null;
  if (!(await confirmIfProtected(context, targetId, title))) return null;
  const body = {
    run_uuid: context.newUuid(),
    choices,
    choices_hash: plan.choices_hash ?? undefined,
    drill,
    confirmation: plan.confirmation?.phrase,
  };
  await fetchFrom(access, ({ call }) => call(routes.start, { body, timeoutMs: planTimeoutMs }));
  void context.poller.refresh();
  return body.run_uuid;
}
