import { formatBytes, formatNameList } from '../../../../base/format.ts';
import { joinSentences } from '../../../../base/text.ts';
import { dayMs } from '../../../../base/units.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { type Finding, worstFirst } from '../../../../contract/operate/finding.ts';
import {
  about,
  distinct,
  type ExplainedFinding,
  explain,
  toGuestSubject,
} from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type {
  GuestChoices,
  PlannedGuest,
  RecoveryChoices,
  RecoveryPlan,
} from '../../../../contract/operate/recovery.ts';
import { keepAll, normalizeRetention } from '../../../../contract/operate/retention.ts';
import { attachCommand, readAccessCommands } from '../../../../domain/backups/attachCommand.ts';
import { isRejection } from '../../../../domain/states/freshnessStates.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { blocked, type CheckResult, findingsIn, toReleased } from '../../checks/findings/checkResult.ts';
import { checkMessages, effectMessages } from '../../checks/findings/findingMessages.ts';
import { restoredBackupFindings } from '../../checks/findings/lossFindings.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { hashChoices } from './hashChoices.ts';
import { hasVanished, savedIdentityOf, vmidsOf } from './lostGuests.ts';
import { acceptsNewBackups } from './planBackupJobs.ts';
import { dataGapsOf, type GuestDraft, isMoved, isPlaced, memoryOf, sizeOf } from './planContext.ts';
import type { DraftPlan } from './planRecovery.ts';
import { sharedDiskMessages } from './sharedDiskMessages.ts';
import { storageCommands } from './storageCommands.ts';

/** Presents a plan to its caller. */

const maxAlternatives = 30;
const severities = ['blocked', 'unknown', 'warning', 'permitted'];
const accessCodes = ['backup_not_found', 'backup_needs_key', 'newer_backup_elsewhere'];

/** @param blockers what prevents any run, apart from the guests */
export function toRecoveryPlan(plan: DraftPlan, blockers: readonly CheckResult[]): RecoveryPlan {
  const { context, room } = plan;
  const drafts = plan.drafts.filter((draft) => !isFromEarlierLoss(draft));
  const { choices, facts, saved } = context;
  const place = choices.source_node ?? choices.source;
  const count = (status: GuestDraft['status']): number =>
    drafts.filter((draft) => draft.status === status).length;
  const planned = (rows: readonly { planned_bytes: number }[]): string =>
    formatBytes(rows.reduce((sum, row) => sum + row.planned_bytes, 0));
  const incomplete = drafts.filter(isIncomplete).length;
  const partial = drafts.filter((draft) => isPlaced(draft) && omitsSetting(draft)).length;
  const moved = drafts.filter(isMoved);
  const restorable = drafts.filter(
    ({ status, move }) => !move && (status === 'ready' || status === 'standby'),
  ).length;
  const summary = joinSentences(
    drafts.length === 0 ? messages.noGuests({ place }) : null,
    restorable === 0
      ? null
      : messages.possible({
          count: restorable + moved.length,
          total: drafts.length,
          target: choices.target,
          memory: planned(room.nodes),
          disks: planned(room.storages),
        }),
    moved.length === 0
      ? null
      : restorable > 0
        ? sharedDiskMessages.movedCount({ count: moved.length })
        : sharedDiskMessages.allMoved({
            count: moved.length,
            total: drafts.length,
            memory: planned(room.nodes),
          }),
    partial === 0 ? null : messages.partialCount({ count: partial }),
    ...(['standby', 'blocked', 'recovered', 'skipped'] as const).map((status) =>
      count(status) === 0 ? null : messages[`${status}Count`]({ count: count(status) }),
    ),
    incomplete === 0 ? null : messages.incompleteCount({ count: incomplete }),
  );
  const needsConfirmation = drafts.some(
    (draft) => draft.status === 'ready' && draft.start && draft.needsConfirmation,
  );
  const confirm =
    moved.length > 0
      ? sharedDiskMessages.confirm.finding({ node: place })
      : needsConfirmation && messages.confirm.finding({ place });
  const needsRoot = moved.some(({ move }) => move.currentNode === undefined);
  const keepOff =
    confirm &&
    drafts.some((draft) => willBeKeptOff(draft, choices)) &&
    messages.keepsOriginalsOff.finding({ place });
  const warnings = warningsOf(plan);
  return {
    summary,
    is_complete: drafts.length > 0 && count('blocked') + incomplete === 0 && saved.hasAllGuests,
    blockers: [
      ...blockers.map(toReleased),
      ...(facts.quorate === false
        ? [blocked('no_quorum', messages.noQuorum({ target: choices.target }))]
        : []),
      ...(count('ready') === 0 ? [blocked('nothing_to_recover', messages.nothingReady())] : []),
    ],
    warnings: warnings.map(({ explanation }) => explanation),
    ranked_findings: worstFirst([
      effectMessages.recovers.finding({ count: count('ready'), target: choices.target }),
      ...(confirm ? [confirm] : []),
      ...(keepOff ? [keepOff] : []),
      ...(needsRoot ? [sharedDiskMessages.needsRoot.finding()] : []),
      ...drafts.flatMap(guestFindings),
      ...warnings,
    ]),
    confirmation: confirm
      ? {
          prompt: joinSentences(confirm.explanation, keepOff ? keepOff.explanation : null),
          phrase: `${place} is off`,
        }
      : null,
    guests: drafts.map(toPlannedGuest),
    nodes: room.nodes,
    storages: room.storages,
    backup_storages: [
      ...new Set(
        facts.storages.flatMap((row) =>
          acceptsNewBackups(context, row, plan.restoredFrom) ? row.storage : [],
        ),
      ),
    ].sort(),
    former_jobs: describeFormerJobs(drafts),
    job_storages: [...new Set(drafts.flatMap(newJobsOf).map(({ options }) => String(options?.storage)))],
    suggests_backups: suggestsBackups(plan),
    missing_rights: context.rights.describe(context.target.users),
    attach: [storageCommands(plan.missingStorages), ...attachSteps(plan)].filter(({ text }) => text !== ''),
    choices_hash: hashChoices(choices),
    choices: { ...choices, guests: drafts.map((draft) => pinChoices(draft, context.isDrill)) },
  };
}

/** Such a guest is no part of this loss, so one warning names it instead of a row. */
function isFromEarlierLoss({ guest, status }: GuestDraft): boolean {
  return (
    status === 'skipped' && guest.isObsolete === true && !guest.isRequested && guest.choices.key === undefined
  );
}

function suggestsBackups({ context, drafts }: DraftPlan): boolean {
  const { choices, facts, listings, earlier, saved } = context;
  // Repeating a recovery from backups does what is left, although the host is no longer empty.
  const isUnderWay = earlier.some(
    ({ recovery }) =>
      recovery.target === choices.target &&
      recovery.sourceNode === null &&
      recovery.createdAtMs > saved.lastSeenMs - dayMs,
  );
  return (
    choices.source === choices.target &&
    choices.from_storage === undefined &&
    listings.size > 0 &&
    (facts.guests.size === 0 || isUnderWay) &&
    drafts.every(({ guest }) => guest.lastSeenMs === 0)
  );
}

function warningsOf({
  context: { choices, saved, sources, facts, orphans, isDrill, listings },
  drafts,
  problems,
  warnings,
}: DraftPlan): ExplainedFinding[] {
  const { source } = choices;
  const error = sources.errorOf(source);
  const selected = new Set(drafts.flatMap(({ guest }) => vmidsOf(guest)));
  const known = new Set([
    ...[...saved.guests, ...saved.vanished].map(({ vmid }) => vmid),
    ...listings.keys(),
  ]);
  const unused = (choices.guests ?? []).filter(
    ({ vmid }) => !selected.has(vmid) && !(choices.only && known.has(vmid)),
  );
  const earlier = drafts.filter(isFromEarlierLoss).map(({ guest }) => guestLabel(guest));
  // HA moves a guest away from a lost node even if its disks were there.
  const stranded = [...facts.guests.values()].filter(
    ({ vmid, haState }) => source === choices.target && haState === 'error' && !selected.has(vmid),
  );
  const hasJob = drafts.some(
    (draft) =>
      draft.followUps.length === 0 &&
      newJobsOf(draft).some(({ options }) => options?.retention === undefined),
  );
  const startsUnrecorded = drafts.some(
    ({ guest, status, start }) => guest.lastSeenMs === 0 && status === 'ready' && start,
  );
  const unread = [...new Set(orphans.flatMap(({ unreadStorages }) => unreadStorages))].join(', ');
  return [
    ...(unread === '' ? [] : [messages.disksNotChecked.finding({ storages: unread })]),
    ...(saved.hasAllGuests ? [] : [messages.listIncomplete.finding({ source })]),
    ...(error !== null && isRejection(error.code) ? [messages.sourceResponds.finding({ source })] : []),
    ...(startsUnrecorded && !isDrill ? [messages.originUnknown.finding()] : []),
    ...warnings,
    ...(earlier.length === 0
      ? []
      : [messages.notInThisLoss.finding({ guests: formatNameList(earlier, 10) })]),
    ...stranded.map((guest) => messages.haFailed.finding({ guest: guestLabel(guest) })),
    ...unused.map(({ vmid }) => messages.guestUnknown.finding({ vmid, source })),
    ...(drafts.some(lacksAccess) || drafts.length === 0 || choices.from_backups
      ? problems.map((text) => explain(checkMessages.backupsUnchecked.finding(), text))
      : []),
    ...(hasJob ? [messages.jobKeepsAll.finding()] : []),
  ];
}

function newJobsOf({ settings }: GuestDraft): OperationStep[] {
  return settings.flatMap(({ steps }) => steps.filter(({ operation }) => operation === 'create_backup_job'));
}

function describeFormerJobs(drafts: readonly GuestDraft[]): string[] {
  const jobs = drafts.flatMap((draft) =>
    newJobsOf(draft).length === 0 ? [] : (draft.guest.setup?.backupJobs ?? []),
  );
  const texts = jobs.map(({ selects, schedule, retention }) =>
    messages[`${selects}Job`]({ schedule, retention: normalizeRetention(retention ?? keepAll) }),
  );
  return [...new Set(texts)];
}

export function nameOf({ guest, backup }: GuestDraft): string | null {
  return guest.name ?? (backup === undefined ? null : savedIdentityOf(backup).name);
}

/** A daily backup lacks less than this. The released warning begins only after a week. */
const maxDailyAgeMs = 2 * dayMs;

/** Only a guest that the run includes has consequences. That another one is blocked is one for the plan. */
function guestFindings(draft: GuestDraft): Finding[] {
  const subject = toGuestSubject({ ...draft.guest, name: nameOf(draft) });
  const blocker = firstBlocker(draft.findings);
  if (draft.status === 'blocked' && blocker !== null)
    return about(subject, [explain(checkMessages.notRecovered.finding(), blocker.message)]);
  if (draft.status !== 'ready') return [];
  if (draft.move !== undefined) return distinct(findingsIn(draft.findings, subject));
  const takenAt = draft.existing ? null : (draft.backup?.listEntry.taken_at ?? null);
  const { setup, lastSeenMs } = draft.guest;
  const usedUntilMs = setup?.wasRunning === false ? (setup.stoppedAtMs ?? 0) : lastSeenMs;
  const lacksDays =
    takenAt !== null &&
    usedUntilMs - takenAt * 1000 > maxDailyAgeMs &&
    !draft.findings.some(({ code }) => code === 'backup_old');
  return [
    ...distinct(findingsIn(draft.findings, subject)),
    ...about(
      subject,
      lacksDays
        ? [messages.backupOld.finding({ days: Math.floor((usedUntilMs - takenAt * 1000) / dayMs) })]
        : restoredBackupFindings(takenAt),
    ),
  ];
}

function toPlannedGuest(draft: GuestDraft): PlannedGuest {
  const { guest, status, placement, existing } = draft;
  const size = draft.backup && sizeOf(draft.backup);
  const backup = existing ? undefined : draft.backup?.listEntry;
  const findings = draft.findings.toSorted(
    (a, b) => severities.indexOf(a.verdict) - severities.indexOf(b.verdict),
  );
  return {
    vmid: guest.vmid,
    ...(guest.choices.key !== undefined && { key: guest.choices.key }),
    kind: guest.kind,
    name: nameOf(draft),
    status,
    status_text: findings.some(({ code }) => code === 'root_only')
      ? messages.rootStatus()
      : isMoved(draft)
        ? sharedDiskMessages.readyStatus()
        : messages[`${statusWord(draft)}Status`](),
    chosen: guest.choices,
    is_template: draft.move
      ? guest.listed?.isTemplate === true
      : draft.backup?.config.values.template === '1',
    ...(draft.move && { is_moved: true }),
    is_restored: existing !== undefined || status === 'recovered',
    new_vmid: placement?.vmid ?? null,
    node: placement?.node ?? null,
    storage: placement?.storage ?? null,
    bridges: placement?.bridges ?? {},
    backup: backup?.volume ?? null,
    taken_at: backup?.taken_at ?? null,
    memory_bytes: memoryOf(draft),
    disk_bytes: size?.diskBytes ?? null,
    start: draft.start,
    settings: draft.settings.map(({ label }) => label),
    findings: findings
      .filter(({ message }, index) => findings.findIndex((other) => other.message === message) === index)
      .map(toReleased),
    backups: draft.alternatives
      .slice(0, maxAlternatives)
      .map(({ volume, taken_at }) => ({ volume, taken_at })),
  };
}

function statusWord(draft: GuestDraft) {
  if (isIncomplete(draft)) return 'incomplete';
  if (draft.status !== 'ready') return draft.status;
  if (omitsSetting(draft)) return 'partial';
  if (dataGapsOf(draft).length > 0) return 'lacksData';
  const isHeldBack =
    draft.guest.doubt !== undefined || draft.findings.some(({ code }) => code === 'firewall_off');
  return isHeldBack && !draft.start ? 'staysOff' : 'ready';
}

function pinChoices(draft: GuestDraft, isDrill: boolean): GuestChoices {
  if (isMoved(draft))
    return { ...draft.guest.choices, use_shared_disks: true, node: draft.placement.node, start: draft.start };
  if (!isPlaced(draft)) return draft.guest.choices;
  const { vmid, node, storage, bridges } = draft.placement;
  const changed = Object.entries(bridges).filter(([saved, chosen]) => saved !== chosen);
  return {
    ...draft.guest.choices,
    // No run follows for a guest on standby, and its backup would be outdated by the time of a loss.
    ...(draft.status === 'ready' && { backup: draft.backup.listEntry.volume }),
    ...(!isDrill && { new_vmid: vmid }),
    node,
    ...(storage !== null && { storage }),
    ...(changed.length > 0 && { bridges }),
    start: draft.start,
  };
}

function isIncomplete(draft: GuestDraft): boolean {
  return draft.status === 'recovered' && omitsSetting(draft);
}

function omitsSetting({ findings }: GuestDraft): boolean {
  return findings.some(({ code }) => code === 'setting_omitted');
}

function lacksAccess({ findings }: GuestDraft): boolean {
  return findings.some(({ code }) => accessCodes.includes(code));
}

function attachSteps({
  context: {
    saved,
    facts,
    choices: { source, target },
  },
  drafts,
  missingStorages,
}: DraftPlan): RecoveryPlan['attach'] {
  const names = drafts
    .filter(lacksAccess)
    .flatMap(({ guest }) =>
      guest.copies.flatMap((copy) => (copy.backup === null ? [] : (copy.storage ?? []))),
    );
  const servers = new Set<string | null>();
  return [...new Set(names)].flatMap((storage) => {
    const isOwn =
      missingStorages.some(({ name }) => name === storage) ||
      (source === target && facts.storages.some((row) => row.storage === storage && row.shared));
    if (isOwn) return [];
    const site = saved.storages.find(({ name }) => name === storage);
    const command = site && attachCommand(site);
    if (site === undefined || command == null)
      return { text: messages.attachDisk({ storage, target }), commands: [] };
    const text = joinSentences(
      messages.attachStorage({ storage, target }),
      site.key === null ? null : messages.attachKey(),
    );
    const token = {
      text: messages.createToken({ server: site.address ?? storage }),
      commands: readAccessCommands(site, servers.has(site.address)),
    };
    if (site.type === 'pbs') servers.add(site.address);
    return [...(site.type === 'pbs' ? [token] : []), { text, commands: [command] }];
  });
}

/** Whether the confirmation of a recovery also orders that a guest's original is turned off when its host returns. */
export function willBeKeptOff(draft: GuestDraft, choices: RecoveryChoices): boolean {
  const { status, move, needsConfirmation, guest } = draft;
  return status === 'ready' && !move && needsConfirmation === true && !hasVanished(guest, choices);
}
