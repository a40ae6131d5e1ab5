import { parsePbsUpid } from '../../../pbs/pbsUpid.ts';
import type { TestedBackup } from '../../store/repositories/restoreTestRepository.ts';
import type { BackupListing } from './backupListing.ts';

/** Applies the results of test restores to the backups with one VMID on one storage. */

/** Returns a volume ID without its storage. */
export function backupNameOf(volume: string): string {
  return volume.slice(volume.indexOf(':') + 1);
}

/** Returns the group and the time, in epoch seconds, of a snapshot on a backup server; `null` for a file. */
export function parseSnapshotName(name: string): { group: string; ctime: number } | null {
  const [, group, time = ''] = /^backup\/((?:vm|ct)\/\d+)\/(.+)$/.exec(name) ?? [];
  return group === undefined ? null : { group, ctime: Date.parse(time) / 1000 };
}

/** Returns the tests that apply to a list, together with its passed verifications, oldest first. */
export function checksOf(
  { storage, node, volumes }: BackupListing,
  tests: readonly TestedBackup[],
): TestedBackup[] {
  const checks = tests.filter((test) => test.storage === storage && (test.node === '' || test.node === node));
  const vmid = checks[0]?.vmid;
  if (vmid === undefined) return [];
  for (const { volid, verification } of volumes) {
    const task = verification?.state === 'ok' ? parsePbsUpid(verification.upid) : null;
    if (task !== null)
      checks.push({
        vmid,
        storage,
        node: '',
        name: backupNameOf(volid),
        result: 'intact',
        atMs: task.startSeconds * 1000,
      });
  }
  return checks.sort((a, b) => a.atMs - b.atMs);
}

/** Returns the last check of a backup. */
export function lastCheckOf(name: string, checks: readonly TestedBackup[]): TestedBackup | undefined {
  return checks.findLast((check) => check.name === name);
}

/**
 * Whether a snapshot may use a chunk that a test found damaged. Unlike a verification, a restore does not make the
 * server discard that chunk, so later snapshots reuse it, even after the tested one is pruned.
 */
export function mayShareDamage(name: string, damage: TestedBackup, checks: readonly TestedBackup[]): boolean {
  const group = parseSnapshotName(name)?.group;
  if (group === undefined || group !== parseSnapshotName(damage.name)?.group) return false;
  // The names in a group sort by time. A snapshot builds on the one before it.
  return !checks.some(
    (check) =>
      isPassAfter(check, damage) &&
      (check.name === name || check.name === damage.name || (check.name > damage.name && check.name < name)),
  );
}

/** Returns the verifications that ended a doubt about later snapshots. They must be stored before their snapshots are pruned. */
export function findClearingVerifications(
  listing: BackupListing,
  tests: readonly TestedBackup[],
): TestedBackup[] {
  const checks = checksOf(listing, tests);
  return checks
    .filter(({ result }) => result === 'damaged')
    .flatMap((damage) => {
      const passes = checks.filter((check) => isPassAfter(check, damage) && check.name >= damage.name);
      return passes.some((pass) => tests.includes(pass)) ? [] : passes.slice(0, 1);
    });
}

function isPassAfter({ result, atMs }: TestedBackup, damage: TestedBackup): boolean {
  return result === 'intact' && atMs > damage.atMs;
}
