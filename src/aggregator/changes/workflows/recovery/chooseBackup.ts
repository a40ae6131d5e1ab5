import { formatNameList } from '../../../../base/format.ts';
import { formatUtc } from '../../../../base/formatTime.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import type { BackupCopy } from '../../../../contract/model/storage/backupCopy.ts';
import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import { isOwnBackup } from '../../../../domain/states/backupStates.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import { readNumber } from '../../../../pve/values.ts';
import { backupNameOf } from '../../../collect/backups/testedBackups.ts';
import { relateGuests } from '../../../collect/vmids/relateGuests.ts';
import { hasUnnamedClone, isNewSince, periodAt, toNodeSeconds } from '../../../collect/vmids/vmidTimeline.ts';
import { blocked, type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import { backupRules } from '../../checks/guards/duplicates/recoveryRules.ts';
import { firstRefusal } from '../../checks/guards/rules.ts';
import { toListedBackups } from '../../checks/restore/backupList.ts';
import { restoreMessages } from '../../checks/restore/restoreMessages.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import {
  isKnownBackup,
  isOneGuest,
  matchOf,
  savedIdentityOf,
  vmidsOf,
  wasRecoveredBeside,
} from './lostGuests.ts';
import { addFindings, type GuestDraft, type LostGuest, type PlanContext } from './planContext.ts';
import type { TargetListing } from './targetBackups.ts';
import { byNewest } from './targetBackups.ts';

/** Finds a lost guest's backup on the target, and proves access by reading its configuration there. */

/** How many backups on one storage are read to find a usable one, apart from those that the source knew as usable. */
const maxAttempts = 3;

/** A weekly job stays below this. */
const maxUsualAgeMs = 8 * 86_400_000;

/** Sets the backup of a guest and its alternatives, or blocks the guest. Rejects with `HttpFailure`. */
export async function chooseBackup(context: PlanContext, draft: GuestDraft): Promise<void> {
  const { guest } = draft;
  const chosen = guest.choices.backup;
  const listings = vmidsOf(guest).flatMap((vmid) => context.listings.get(vmid) ?? []);
  const searchAll = (isThorough: boolean) =>
    Promise.all(listings.map((listing) => search(context, guest, listing, isThorough)));
  let results = await searchAll(false);
  if (results.every((result) => result.backup === undefined)) results = await searchAll(true);
  const found = results.flatMap((result) => result.backup ?? []);
  const problems = results.flatMap((result) => result.problems);
  draft.hasForeignBackups = results.some(({ isVmidContested }) => isVmidContested);
  const unproven = results.flatMap((result) => result.unproven ?? []);
  draft.alternatives = [...results.flatMap(({ rows }) => rows), ...unproven].sort(byNewest);
  // An original that has returned can have newer backups with older data than the guest that replaced it.
  const isFormer = ({ listEntry }: InspectedBackup): number =>
    Number(listEntry.vmid !== guest.vmid && (listEntry.taken_at ?? 0) * 1000 <= guest.lastSeenMs);
  const [backup] = found.sort((a, b) => isFormer(a) - isFormer(b) || byNewest(a.listEntry, b.listEntry));
  if (backup !== undefined) {
    draft.backup = backup;
    return addFindings(draft, ...gapFindings(context, draft, backup, unproven));
  }
  const problem = problems.find(({ code }) => chosen !== undefined || code !== 'unrelated_guest');
  const { target } = context.choices;
  const message =
    chosen === undefined
      ? describeAbsence(context, guest)
      : messages.backupUnknown({ volume: chosen, target });
  addFindings(draft, { ...(problem ?? blocked('backup_not_found', message)), field: 'backup' });
}

/** A storage's name identifies it only in its own cluster, and a lost node's local storage cannot be attached. */
function describeAbsence({ choices, searchedStorages }: PlanContext, { copies }: LostGuest): string {
  const { source, source_node: lostNode, target } = choices;
  const known = copies.filter(({ backup }) => backup !== null);
  if (known.length === 0) return messages.noBackup({ target });
  const names = [...new Set(known.flatMap(({ storage }) => storage ?? []))];
  const isAttached = ({ storage, node }: BackupCopy): boolean =>
    storage === null || (searchedStorages.has(storage) && node !== lostNode);
  return source === target && names.length > 0 && known.every(isAttached)
    ? messages.backupStorageEmpty({ storages: formatNameList(names, 3), count: names.length, target })
    : messages.backupNotAttached({ target });
}

/** What one storage has of a guest under one VMID. */
interface SearchResult {
  readonly backup?: InspectedBackup;
  readonly rows: readonly ListedBackup[];
  /** The newest backup that has the guest's IDs, but is not proposed because a later guest may have made it. */
  readonly unproven: ListedBackup | undefined;
  readonly problems: readonly CheckResult[];
  /** Whether the newest backup with the guest's last VMID is that of another guest. */
  readonly isVmidContested: boolean;
}

async function search(
  context: PlanContext,
  guest: LostGuest,
  listing: TargetListing,
  isThorough: boolean,
): Promise<SearchResult> {
  const all = toListedBackups(listing, listing.isShared);
  const holderAt = await readHolders(context, guest);
  const ownerOf = (row: ListedBackup): Holder => {
    if (row.volume === guest.choices.backup) return 'own';
    if (row.vmid === guest.vmid && isOfTwin(context, guest, row.taken_at ?? 0)) return 'other';
    return isKnownBackup(guest, row) ? 'own' : holderAt(row.vmid, row.taken_at ?? 0);
  };
  const ownedBy = (holder: Holder): ListedBackup[] =>
    all.filter((row) => row.kind === guest.kind && isOwnBackup(row) && ownerOf(row) === holder);
  const candidates = ownedBy('own');
  const tryRows = async (rows: readonly ListedBackup[], chosen?: string) => {
    const attempts = rows.filter((row, index) =>
      chosen === undefined ? index < maxAttempts || isKnownBackup(guest, row) : row.volume === chosen,
    );
    const problems: CheckResult[] = [];
    for (const row of attempts) {
      const result = await inspect(context, guest, listing, row);
      if (!('code' in result)) return { backup: result, problems };
      problems.push(result);
    }
    return { problems };
  };
  const chosen = guest.choices.backup;
  const { problems } = await tryRows(candidates, chosen);
  const isMixed = guest.choices.key !== undefined || problems.some(({ code }) => code === 'unrelated_guest');
  let rows = candidates;
  if (isMixed) {
    const isKnown = (row: ListedBackup): boolean => isKnownBackup(guest, row);
    const depth = isThorough || candidates.some(isKnown) ? 'thorough' : 'samples';
    const own = (await context.backups.split(listing, candidates, depth)).flatMap(({ identity, backups }) => {
      const match = identity === null ? 'plausible' : matchOf(guest, identity);
      return match === 'different' || (match === 'similar' && !backups.some(isKnown)) ? [] : backups;
    });
    rows = candidates.filter((row) => own.includes(row));
  }
  const isNewestForeign =
    all[0]?.kind !== guest.kind ||
    rows[0] !== candidates[0] ||
    all.some((row) => ownerOf(row) !== 'own' && (row.taken_at ?? 0) >= (rows[0]?.taken_at ?? 0));
  return {
    ...(await tryRows(chosen === undefined ? rows : candidates, chosen)),
    rows,
    unproven: await findNewestWithIds(context, guest, listing, ownedBy('unproven')),
    isVmidContested: all[0]?.vmid === guest.vmid && isNewestForeign,
  };
}

async function findNewestWithIds(
  context: PlanContext,
  guest: LostGuest,
  listing: TargetListing,
  rows: readonly ListedBackup[],
): Promise<ListedBackup | undefined> {
  for (const row of rows.slice(0, maxAttempts)) {
    const result = await inspect(context, guest, listing, row);
    if (!('code' in result) && matchOf(guest, savedIdentityOf(result)) !== 'similar') return row;
  }
  return undefined;
}

/** `unproven`: a guest that came after the loss without a task, and may be the lost one or a clone. */
type Holder = 'own' | 'other' | 'unproven';

/** Returns which guest had one of a lost guest's VMIDs at a time. If they have one MAC address, their backups look alike. */
async function readHolders(
  { choices, earlier, probe, saved }: PlanContext,
  lost: LostGuest,
): Promise<(vmid: number | null, seconds: number) => Holder> {
  if (lost.lastSeenMs === 0) return () => 'own';
  const isInPlace = choices.source === choices.target;
  const timelines = isInPlace ? (await readTaskHistory(probe)).timelines : saved.timelines;
  const timeline = timelines.of(lost.vmid);
  const guest = { timeline, identity: null, atSeconds: toNodeSeconds(timeline, lost.lastSeenMs) };
  const source = periodAt(timeline, guest.atSeconds).start?.source;
  const hasRecoveredLookalike = earlier.some((row) => wasRecoveredBeside(row, lost));
  return (vmid, atSeconds) => {
    if (vmid !== lost.vmid)
      return vmid === source?.vmid && isNewSince(periodAt(timelines.of(vmid), atSeconds), source.atSeconds)
        ? 'other'
        : 'own';
    const relation = relateGuests({ timeline, atSeconds, identity: null }, guest);
    if (relation !== 'unproven') return relation === 'other' ? 'other' : 'own';
    if (atSeconds > guest.atSeconds) return 'unproven';
    // An earlier backup that may be its own is better than none, unless it may be a clone beside that backup's guest.
    const isCloneBeside =
      hasUnnamedClone(timeline, atSeconds, guest.atSeconds) &&
      (hasRecoveredLookalike || timelines.findDescendants(vmid, lost.kind, atSeconds).length > 0);
    return isCloneBeside ? 'other' : 'own';
  };
}

/** Whether another host made the backup of this time. One that did so until the loss continues afterward. */
function isOfTwin({ saved }: PlanContext, guest: LostGuest, seconds: number): boolean {
  const lostAtMs = guest.lastSeenMs || saved.lastSeenMs;
  return (saved.series?.ofTwins(guest.vmid) ?? []).some(
    ({ fromSeconds, untilSeconds, ...twin }) =>
      isOneGuest(twin, guest) &&
      (seconds * 1000 > lostAtMs
        ? lostAtMs - untilSeconds * 1000 < maxUsualAgeMs
        : fromSeconds <= seconds && seconds <= untilSeconds),
  );
}

function hasFailedTest({ tests }: PlanContext, { volume }: ListedBackup): boolean {
  return tests.some(({ name, result }) => result === 'damaged' && name === backupNameOf(volume));
}

async function inspect(
  context: PlanContext,
  guest: LostGuest,
  listing: TargetListing,
  row: ListedBackup,
): Promise<InspectedBackup | CheckResult> {
  const { volume } = row;
  const isChosen = guest.choices.backup !== undefined;
  if (!isChosen && hasFailedTest(context, row))
    return blocked('backup_corrupt', restoreMessages.testFailed({ volume }));
  const backup = await context.backups.inspect(listing, row);
  if ('code' in backup) return backup;
  const match = matchOf(guest, savedIdentityOf(backup));
  const disks = backup.config.disks.filter(({ key }) => parseDisk(key, '').role === 'data');
  const isEmpty = disks.length > 0 && !disks.some(({ hasData }) => hasData);
  const isKnown = isKnownBackup(guest, row);
  return (await firstRefusal(backupRules, { volume, match, isChosen, isKnown, isEmpty })) ?? backup;
}

/** Warns of what the backup lacks, compared with the guest and its other backups. */
function gapFindings(
  context: PlanContext,
  { guest, alternatives }: GuestDraft,
  { listEntry, config }: InspectedBackup,
  unproven: readonly ListedBackup[],
): CheckResult[] {
  const findings: CheckResult[] = [];
  const { volume } = listEntry;
  if (hasFailedTest(context, listEntry))
    findings.push(warning('backup_corrupt', restoreMessages.testFailed.finding({ volume }), 'backup'));
  if (listEntry.verdict === 'doubtful')
    findings.push(warning('backup_doubtful', restoreMessages.backupDoubtful.finding({ volume }), 'backup'));
  const [newest = listEntry] = alternatives;
  if (byNewest(newest, listEntry) < 0) {
    const message = unproven.includes(newest) ? messages.newerUnproven : messages.notNewest;
    findings.push(warning('backup_not_newest', message.finding({ volume: newest.volume }), 'backup'));
  }
  const knownMs = Math.max(...guest.copies.map(({ usableMs }) => usableMs ?? 0));
  if (knownMs > (newest.taken_at ?? 0) * 1000 && !isKnownAt(guest, newest, knownMs))
    findings.push(
      warning(
        'newer_backup_elsewhere',
        messages.newerElsewhere.finding({ time: formatUtc(knownMs) }),
        'backup',
      ),
    );
  const usedUntilMs =
    guest.setup?.wasRunning === false
      ? guest.setup.stoppedAtMs
      : guest.lastSeenMs || context.saved.lastSeenMs;
  const ageMs =
    usedUntilMs === null || listEntry.taken_at === null ? 0 : usedUntilMs - listEntry.taken_at * 1000;
  if (ageMs > maxUsualAgeMs)
    findings.push(
      warning('backup_old', messages.backupOld.finding({ days: Math.floor(ageMs / 86_400_000) }), 'backup'),
    );
  const nics = parseNics(config.values);
  const changed = (guest.profile?.networks ?? []).flatMap(({ key, bridge, vlan }) =>
    nics.some(
      (nic) => nic.key === key && nic.bridge === bridge && readNumber(nic.options.get('tag')) === vlan,
    )
      ? []
      : key,
  );
  if (changed.length > 0)
    findings.push(
      warning('network_changed', messages.networkChanged.finding({ keys: changed.join(', ') }), 'bridges'),
    );
  const added =
    guest.profile?.disks.filter(({ key, storage }) => storage !== null && !(key in config.values)) ?? [];
  if (added.length > 0)
    findings.push(
      warning(
        'disks_not_in_backup',
        messages.disksAdded.finding({ keys: added.map(({ key }) => key).join(', ') }),
      ),
    );
  return findings;
}

/** The time of a file comes from its name, so nodes in different time zones disagree about it. */
function isKnownAt(guest: LostGuest, backup: ListedBackup, timeMs: number): boolean {
  return isKnownBackup(
    { ...guest, copies: guest.copies.filter(({ usableMs }) => usableMs === timeMs) },
    backup,
  );
}
