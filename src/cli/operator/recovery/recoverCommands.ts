import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { Option } from 'commander';
import { formatDuration, formatNameList, formatPercent } from '../../../base/format.ts';
import { formatDayAndTime } from '../../../base/formatTime.ts';
import { shellWord } from '../../../base/shellLine.ts';
import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import type { PlannedGuest, RecoveryPlan, RecoveryProgress } from '../../../contract/operate/recovery.ts';
import {
  type RecoveryPlanRequest,
  recoveryRoutes as routes,
} from '../../../contract/operate/recoveryRoutes.ts';
import { formatGuestLabel } from '../../../ui/changes/planText.ts';
import { describeUnlisted, toPlanFile } from '../../../ui/recovery/planFile.ts';
import {
  backupText,
  groupFindings,
  groupMessages,
  obstaclesOf,
  originalLines,
  placeText,
  planTimeoutMs,
  roomLines,
  rootStepsOf,
  runLabel,
  sourceOffConfirmation,
  statusWithDoubt,
  vmidsToRetire,
  withoutRowDoubts,
} from '../../../ui/recovery/recoveryText.ts';
import { recoveryViewMessages } from '../../../ui/recovery/recoveryViewMessages.ts';
import { CommandError, codeOf, collect, printNotes, UsageError } from '../../commandLine.ts';
import { confirm, isInteractive } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { executeRun, trackChange } from '../common/executeRun.ts';
import { type CommonOptions, defineCommand, withYes } from '../common/operatorCommand.ts';
import { printResult } from '../common/output.ts';
import { tableLines, terminalWidth } from '../common/table.ts';
import { type ChoiceOptions, readChoices } from './recoveryChoices.ts';
import { recoveryCliMessages as messages } from './recoveryCliMessages.ts';

interface Options extends ChoiceOptions {
  readonly save?: string;
  readonly drill?: true;
  readonly dryRun?: true;
  readonly confirmOff?: string;
  readonly continue?: string;
  readonly cancel?: string;
}

const planOptions = [
  'node',
  'to',
  'storage',
  'bridge',
  'backupStorage',
  'formerJobs',
  'useSharedDisks',
  'fromStorage',
  'fromBackups',
  'overcommitMemory',
  'overcommitStorage',
  'useExisting',
  'start',
  'file',
  'save',
  'drill',
  'dryRun',
] satisfies (keyof Options)[];

/** Plans a recovery or a drill, and runs it. Repeating the command does only what is left. */
export const recoverCommand = defineCommand<Options>(
  (command) =>
    withYes(command)
      .argument('[VMID...]', messages.guestsArgument())
      .option('--cluster <KEY>', messages.sourceOption())
      .option('--node <NAME>', messages.nodeOption())
      .option('--to <KEY>', messages.targetOption())
      .option('--storage <NAME>', messages.storageOption())
      .option('--bridge <OLD=NEW>', messages.bridgeOption(), collect)
      .option('--backup-storage <NAME>', messages.backupStorageOption())
      .option('--former-jobs', messages.formerJobsOption())
      .option('--use-shared-disks', messages.sharedDisksOption())
      .option('--from-storage <NAME>', messages.fromStorageOption())
      .option('--from-backups', messages.fromBackupsOption())
      .option('--overcommit-memory', messages.overcommitMemoryOption())
      .option('--overcommit-storage', messages.overcommitStorageOption())
      .option('--use-existing', messages.useExistingOption())
      .option('--start', messages.startNamedOption())
      .option('--file <FILE>', messages.fileOption())
      .option('--save <FILE>', messages.saveOption())
      .option('--drill', messages.drillOption())
      .option('--dry-run', messages.dryRunOption())
      .option('--confirm-off <PHRASE>', messages.confirmOption())
      .addOption(new Option('--continue <RUN>', messages.continueOption()).conflicts(planOptions))
      .addOption(
        new Option('--cancel <RUN>', messages.cancelOption()).conflicts([...planOptions, 'continue']),
      ),
  async (server, vmids, options) => {
    const runUuid = options.continue ?? options.cancel;
    if (runUuid !== undefined && vmids.length > 0) throw new UsageError(messages.vmidsWithRun());
    if (runUuid !== undefined) return controlRun(server, runUuid, options);
    const { save, confirmOff, drill = false } = options;
    const request = { choices: await readChoices(server, vmids, options), drill };
    const onlyPlans = options.dryRun === true || save !== undefined;
    const unfinished = onlyPlans ? undefined : await findUnfinished(server, request);
    const readPlan = () => server.call(routes.plan, { body: request, timeoutMs: planTimeoutMs });
    let plan = await readPlan();
    // Only a person who will see the plan gets guests that the command did not select.
    if (
      plan.suggests_backups &&
      plan.guests.length === 0 &&
      isInteractive() &&
      !options.yes &&
      !options.json
    ) {
      printNotes(messages.usingBackups());
      request.choices.from_backups = true;
      plan = await readPlan();
    }
    const unlisted = options.file === undefined ? null : describeUnlisted(plan, request.choices);
    if (unlisted !== null) plan.warnings.push(unlisted);
    if (unfinished !== undefined) {
      const run = {
        uuid: shellWord(unfinished.run_uuid),
        time: formatDayAndTime(unfinished.created_at * 1000),
      };
      if (
        unfinished.choices_hashes.includes(plan.choices_hash ?? '') ||
        unfinished.run_uuid === plan.matching_run
      ) {
        printNotes(messages.unfinished(run));
        return continueRun(server, unfinished, options);
      }
      printResult(options, plan, () => []);
      printNotes(messages.otherRun(run));
      return exitCodes.blocked;
    }
    if (save !== undefined) savePlan(save, toPlanFile(plan, request.choices));
    const isDone = plan.guests.every(({ status }) => status === 'recovered' || status === 'skipped');
    if (onlyPlans || isDone || plan.blockers.length > 0) {
      printResult(options, plan, () => planLines(plan));
      return plan.is_complete && (onlyPlans || isDone) ? exitCodes.ok : exitCodes.blocked;
    }
    printNotes(...planLines(plan));
    const typed = sourceOffConfirmation(plan);
    // `--yes` says nothing about the source.
    if (typed !== null)
      await confirm(typed, confirmOff === undefined ? {} : { confirm: confirmOff }, '--confirm-off');
    await confirmOnCluster(
      server,
      plan.choices.target,
      runLabel(plan, drill),
      [],
      options,
      plan.ranked_findings,
    );
    const body = {
      run_uuid: randomUUID(),
      choices: plan.choices,
      choices_hash: plan.choices_hash ?? undefined,
      drill,
      confirmation: plan.confirmation?.phrase,
    };
    return follow(server, body.run_uuid, options, () =>
      server.call(routes.start, { body, timeoutMs: planTimeoutMs }),
    );
  },
);

/** Stops the originals on a cluster that has returned, and keeps them from starting again. */
export const retireOriginalsCommand = defineCommand<{ readonly cluster: string; readonly dryRun?: true }>(
  (command) =>
    withYes(command)
      .requiredOption('--cluster <KEY>', messages.returnedOption())
      .option('--dry-run', messages.dryRunOption()),
  async (server, _args, options) => {
    const request = { params: { cluster: options.cluster }, timeoutMs: longTimeoutMs };
    const found = await server.call(routes.originals, request);
    const lines = [found.summary, ...(found.missing_rights?.commands ?? []), ...originalLines(found)];
    const vmids = vmidsToRetire(found);
    const success = found.unchecked_count === 0 ? exitCodes.ok : exitCodes.unknown;
    if (options.dryRun === true || vmids.length === 0) {
      printResult(options, found, () => lines);
      return vmids.length === 0 ? success : exitCodes.changes;
    }
    printNotes(...lines);
    await confirmOnCluster(server, options.cluster, recoveryViewMessages.retire(), [], options);
    const code = await executeRun(server, options, (runUuid) =>
      server.call(routes.retire, { ...request, body: { run_uuid: runUuid, vmids } }),
    );
    return code === exitCodes.ok ? success : code;
  },
);

function savePlan(file: string, text: string): void {
  try {
    writeFileSync(file, text, { flag: 'wx' });
  } catch (error) {
    throw new CommandError(messages.notSaved({ file, code: codeOf(error) }));
  }
  printNotes(recoveryViewMessages.saved({ file }));
}

async function findUnfinished(
  { call }: ServerConnection,
  { choices, drill }: RecoveryPlanRequest,
): Promise<RecoveryProgress | undefined> {
  const { recoveries } = await call(routes.list, { query: { source: choices.source } });
  return recoveries.find((run) => run.ended_at === null && run.drill === drill);
}

/** Follows or cancels a run, whose choices cannot be changed. */
async function controlRun(
  server: ServerConnection,
  uuid: string,
  options: Options & CommonOptions,
): Promise<number> {
  const run = await server.call(routes.progress, { params: { run_uuid: uuid } });
  if (options.cancel === undefined) return continueRun(server, run, options);
  await confirmOnCluster(
    server,
    run.target,
    messages.cancel(),
    [run.summary, messages.cancelEffect()],
    options,
  );
  await server.cancelRun(uuid);
  const read = () => server.call(routes.progress, { params: { run_uuid: uuid } });
  const ended = await trackChange(server, {
    subject: `run ${uuid}`,
    start: read,
    read,
    progress: ({ ended_at: endedAt }) => (endedAt === null ? messages.cancelEffect() : null),
  });
  printResult(options, ended, () => resultLines(ended));
  return exitCodes.ok;
}

async function continueRun(
  server: ServerConnection,
  run: RecoveryProgress,
  options: CommonOptions,
): Promise<number> {
  const uuid = run.run_uuid;
  if (run.state === 'paused') {
    await confirmOnCluster(server, run.target, messages.resume(), [run.summary], options);
    await server.resumeRun(uuid);
  }
  return follow(server, uuid, options);
}

async function follow(
  server: ServerConnection,
  uuid: string,
  options: CommonOptions,
  start?: () => Promise<RecoveryProgress>,
): Promise<number> {
  const read = () => server.call(routes.progress, { params: { run_uuid: uuid } });
  let hasPrintedBlock = false;
  const run = await trackChange(server, {
    subject: `run ${uuid}`,
    start: start ?? read,
    read,
    progress(current) {
      const { root_step: step } = current;
      // An indented block could not be pasted.
      if (step !== undefined && !hasPrintedBlock) printNotes(step.text, '', ...step.commands, '');
      hasPrintedBlock ||= step !== undefined;
      return progressText(current);
    },
  });
  printResult(options, run, () => resultLines(run));
  if (run.state === 'unknown') return exitCodes.unknown;
  return run.state === 'succeeded' ? exitCodes.ok : exitCodes.incomplete;
}

function progressText({ state, progress, guests, root_step: rootStep }: RecoveryProgress): string | null {
  if (state !== 'running') return null;
  const working = guests.filter((guest) => guest.status === 'working' && guest.up_after_seconds === null);
  return [
    ...(rootStep === undefined ? [] : [messages.waitingForRoot()]),
    formatPercent(progress),
    messages.upCount({ count: guests.filter((guest) => guest.up_after_seconds !== null).length }),
    ...working.map(
      (guest) => `${guest.name ?? guest.vmid}: ${guest.status_text} ${formatPercent(guest.progress)}`,
    ),
  ].join(', ');
}

function planLines(plan: RecoveryPlan): string[] {
  const isTerminal = terminalWidth() !== null;
  const saysWhy = (guest: PlannedGuest): boolean =>
    isTerminal && statusWithDoubt(guest) !== guest.status_text;
  const stopped = plan.guests
    .filter((guest) => guest.status === 'ready' && !guest.start && !guest.is_template && !saysWhy(guest))
    .map(formatGuestLabel);
  return [
    ...tableLines(
      messages.planColumns(),
      plan.guests.map((guest) => [
        formatGuestLabel(guest),
        isTerminal ? statusWithDoubt(guest) : guest.status_text,
        backupText(guest),
        placeText(guest),
        guest.storage,
        guest.settings.join(', ') || null,
      ]),
    ),
    ...groupFindings(isTerminal ? withoutRowDoubts(plan) : plan, 20).map(({ message }) => message),
    ...(stopped.length === 0 ? [] : [messages.stayOff({ guests: formatNameList(stopped, 20) })]),
    ...roomLines(plan),
    ...rootStepsOf(plan).flatMap(({ text, commands }) => [
      text,
      ...commands.map((command) => `  ${command}`),
    ]),
    ...plan.warnings,
    plan.summary,
    ...obstaclesOf(plan).map(({ message }) => message),
    ...optionHints(plan),
  ];
}

/** The server's advice names no options, because the form shows it too. */
function optionHints({
  guests,
  choices,
  former_jobs: formerJobs,
  is_complete: isComplete,
}: RecoveryPlan): string[] {
  const findings = guests.flatMap((guest) => guest.findings);
  const has = (...names: string[]): boolean =>
    findings.some(({ code, field }) => names.includes(code) || names.includes(field ?? ''));
  return [
    guests.length === 0 && messages.fromStorageHint(),
    formerJobs.length > 0 && !choices.former_jobs && joinSentences(...formerJobs, messages.formerJobsHint()),
    terminalWidth() !== null &&
      choices.source_node !== undefined &&
      choices.source === choices.target &&
      !choices.use_shared_disks &&
      has('disks_survive', 'original_active') &&
      messages.sharedDisksHint(),
    has('overcommit_memory', 'overcommit_storage') && messages.overcommitHint(),
    has('use_existing', 'disks_survive', 'root_only') && messages.useExistingHint(),
    has('may_be_deleted', 'may_run_elsewhere', 'may_be_replaced') && messages.startHint(),
    guests.length > 0 &&
      (!isComplete || has('setting_omitted') || guests.some(({ key }) => key !== undefined)) &&
      messages.fileHint(),
  ].filter((hint) => hint !== false);
}

function resultLines(run: RecoveryProgress): string[] {
  const { summary, state, deletion_request_id: id } = run;
  const { guests, shared } = groupMessages(run);
  return [
    ...tableLines(
      messages.resultColumns(),
      guests.map((guest) => [
        formatGuestLabel(guest),
        placeText(guest),
        guest.status_text,
        guest.up_after_seconds === null ? null : formatDuration(guest.up_after_seconds * 1000),
        guest.messages.join(' ') || null,
      ]),
    ),
    ...shared,
    summary,
    ...(state === 'paused' ? [messages.repeat()] : []),
    ...(id === null ? [] : [messages.deleteCopies({ id })]),
  ];
}
