import { formatCount } from '../../../base/format.ts';
import { compareNatural, joinSentences, plainText } from '../../../base/text.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { isTestCopy, needsBackup, testCopyTag } from '../../../contract/model/guests/testCopy.ts';
import { newestTestedRelease } from '../../../contract/proxmoxVersions.ts';
import { missingBackupQuery, recordedHealth } from '../../backups/backupHealth.ts';
import { recordedHealthCounts } from '../../backups/recordedHealthCounts.ts';
import type { ClusterIndex } from '../../model/clusterIndex.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { RevisionCache } from '../../model/revisionCache.ts';
import { storageLabel } from '../../text/labels.ts';
import type { Alarm } from '../alarm.ts';
import { alarmKind } from '../alarmKinds.ts';
import { needsAttention } from '../alarmProminence.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { vmidOf } from '../guestNames.ts';
import { needsFailureTolerance } from '../rules/failedNodes.ts';
import { type Advisory, advisory, type CheckResult, joinResults } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import { guestAdvisory, guestParams } from './guestAdvisory.ts';

/** The checks that need only the fleet's records. Each advisory counts the same guests as the search that it links to. */

/** The fields of a guest's backup result that become advisories. */
const backupRisks = [
  ['sharedStorage', 'backupOnSameHardware'],
  ['hasStoppedCopy', 'stoppedCopies'],
  ['possiblySharedStorage', 'backupLocationUnknown'],
  ['unsavedDisks', 'unsavedDisks'],
] as const;

/** The findings that depend only on the records of a cluster's guests. */
interface GuestFindings {
  readonly guestRevision: number;
  readonly missing: readonly Advisory[];
  readonly risks: readonly Advisory[];
  readonly testCopies: readonly Advisory[];
  readonly atRisk: readonly Guest[];
  readonly uncheckedCount: number;
}

/** The checks run several times per poll, but a server's guests rarely change. */
const cachedFindings = new RevisionCache<GuestFindings>();

/**
 * Checks the backups, the failure tolerance, the test copies and the version of a cluster.
 *
 * @param alarms its other alarms. A guest whose backup problem one of them reports is not reported as at risk again.
 */
export function checkRecords(
  source: AlarmSource,
  entry: ClusterEntry,
  alarms: readonly Alarm[],
): CheckResult {
  if (entry.record.onlyMyGuests) return { items: [], notChecked: [] };
  const index = source.index(entry.id);
  const findings = cachedFindings.get(
    index,
    '',
    () => checkGuests(source, index),
    ({ guestRevision }) => guestRevision === index.guestRevision,
  );
  return joinResults([
    checkBackups(entry, findings, alarms),
    checkTolerance(source, entry),
    { items: [...findings.testCopies, ...checkVersion(entry)], notChecked: [] },
  ]);
}

function checkGuests(source: AlarmSource, { ids, guestRevision }: ClusterIndex): GuestFindings {
  const candidates: Guest[] = [];
  for (const id of ids.guest) {
    const guest = source.guest(id);
    if (guest !== undefined && (!isBackedUp(guest) || isTestCopy(guest))) candidates.push(guest);
  }
  candidates.sort((a, b) => a.vmid - b.vmid);
  const guests = candidates.filter(needsBackup);
  const healths = guests.map(recordedHealth);
  const withHealth = (health: string): Guest[] => guests.filter((_guest, index) => healths[index] === health);
  return {
    guestRevision,
    missing: guestAdvisory(withHealth('missing'), {
      kind: 'noBackup',
      query: missingBackupQuery(healths.includes('awaitingFirst')),
    }),
    risks: backupRisks.flatMap(([field, kind]) =>
      guestAdvisory(
        guests.filter(({ backup, intended }) => backup?.[field] !== undefined && !intended?.includes(kind)),
        { kind, explanation: messages[`${kind}Detail`]() },
      ),
    ),
    testCopies: guestAdvisory(candidates.filter(isTestCopy), {
      kind: 'testCopies',
      query: `tag:${testCopyTag}`,
    }),
    atRisk: withHealth('atRisk'),
    uncheckedCount: withHealth('unknown').filter(({ backup }) => backup?.possiblySharedStorage === undefined)
      .length,
  };
}

function isBackedUp({ backup }: Guest): boolean {
  return backup?.health === 'ok' && backup.hasStoppedCopy === undefined;
}

function checkBackups(
  { record }: ClusterEntry,
  { missing, risks, atRisk, uncheckedCount: count }: GuestFindings,
  alarms: readonly Alarm[],
): CheckResult {
  const uncovered = new Set(record.backups?.uncoveredVmids);
  const others = withoutReported(atRisk, risks, alarms).filter((guest) => !isRiskExcused(guest, uncovered));
  const lackOnlyJobs = others.every(({ vmid }) => uncovered.has(vmid));
  const counts = recordedHealthCounts(record.backups);
  // An older server counts problems that the records of its guests do not show.
  const namedCount = (missing[0]?.vmids.length ?? 0) + atRisk.length;
  const unnamedCount = (counts.missing ?? 0) + (counts.atRisk ?? 0) - namedCount;
  return {
    items: [
      ...missing,
      ...risks,
      ...(others.length === 0 && unnamedCount > 0
        ? [unnamedBackupRisk(unnamedCount)]
        : guestAdvisory(others, {
            kind: 'backupsAtRisk',
            query: 'is:backup-at-risk',
            ...(lackOnlyJobs && { message: messages.outsideJobs.message(guestParams(others)) }),
          })),
    ],
    notChecked: count === 0 ? [] : [messages.backupsNotChecked({ count })],
  };
}

/** Whether the reason for which a guest's backups are at risk is marked as intended, or the guest is new. */
function isRiskExcused({ vmid, backup, intended = [] }: Guest, uncovered: ReadonlySet<number>): boolean {
  if (backup?.isNew) return true;
  if (uncovered.has(vmid)) return intended.includes('backupsAtRisk');
  return backupRisks.some(([field, kind]) => backup?.[field] !== undefined && intended.includes(kind));
}

/** Omits the guests whose backup problem another advisory or an alarm reports. */
function withoutReported(
  guests: readonly Guest[],
  risks: readonly Advisory[],
  alarms: readonly Alarm[],
): Guest[] {
  if (guests.length === 0) return [];
  const reported = new Set([
    ...risks.flatMap(({ kind, vmids }) => (alarmKind(kind).isInformational ? [] : vmids)),
    ...alarms
      .filter((alarm) => alarmKind(alarm.kind).area === 'backups' && needsAttention(alarm))
      .flatMap((alarm) => alarm.guests.map(({ id }) => vmidOf(id))),
  ]);
  return guests.filter(({ vmid }) => !reported.has(vmid));
}

function unnamedBackupRisk(count: number): Advisory {
  const message = messages.backupGaps.message({ count: formatCount(count) });
  return advisory({ kind: 'backupsAtRisk', message });
}

function checkTolerance(source: AlarmSource, { id }: ClusterEntry): CheckResult {
  if (!needsFailureTolerance(source, id)) return { items: [], notChecked: [] };
  const tolerance = source.failureTolerance(id);
  if (tolerance === undefined || tolerance.tone === 'unknown')
    return { items: [], notChecked: [messages.toleranceNotChecked()] };
  if (tolerance.tone !== 'warn') return { items: [], notChecked: [] };
  const item = advisory({
    kind: 'failureTolerance',
    message: messages.failureTolerance.message(),
    explanation: joinSentences(
      ...[tolerance.explanation, ...tolerance.details].map((text) => plainText(text, 300)),
    ),
    detail: `${tolerance.badge}.`,
    nodes: tolerance.worstNode === undefined ? [] : [tolerance.worstNode],
    subjects: [tolerance.cause ?? tolerance.code],
  });
  return { items: [item], notChecked: [] };
}

function checkVersion({ record }: ClusterEntry): Advisory[] {
  const release = /^\d+\.\d+/.exec(record.pveVersion ?? '')?.[0];
  if (release === undefined || compareNatural(release, newestTestedRelease) <= 0) return [];
  const message = messages.untestedVersion.message({ release, tested: newestTestedRelease });
  return [advisory({ kind: 'untestedVersion', message, subjects: [release] })];
}

/** Returns the filling storages that a cluster's record lists. It has no dates, so a forecast replaces these. */
export function recordedFillingStorages({ record }: ClusterEntry): Advisory[] {
  return (record.fillingStorages ?? []).map((id) => {
    const [name = '', node = null] = id.slice(id.indexOf(':') + 1).split('@');
    const message = messages.storageFullSoon.message({ storage: storageLabel({ name, node }) });
    return advisory({
      kind: 'storageFilling',
      id,
      message,
      storage: name,
      nodes: node === null ? [] : [node],
      subjects: [],
    });
  });
}
