import { groupBy } from '../../../../base/groupBy.ts';
import type { ListedBackup } from '../../../../contract/operate/restore.ts';
import { withoutUid } from '../../../../pve/guestIdentity.ts';
import type { StraySeries } from '../../../collect/backups/ownership.ts';
import { findSeries } from '../../../collect/backups/seriesIndex.ts';
import { toListedBackups } from '../../checks/restore/backupList.ts';
import type { BackupOwners } from '../../facts/backupOwners/backupOwners.ts';
import { splitBackups } from '../../facts/backupOwners/splitBackups.ts';
import type { StrayBackups } from './findOpenQuestions.ts';

const maxReadsPerGroup = 30;
/** If an original was backed up for longer after a restore, the restored guest is a clone. */
const maxOverlapSeconds = 3 * 86_400;

/** Divides stray backups by their guests, and finds those guests. A backup in a `known` series is not read again. */
export async function readSeries(
  owners: BackupOwners,
  { storage, vmid, listings }: StrayBackups,
  known: readonly StraySeries[],
): Promise<StraySeries[]> {
  const all = listings
    .flatMap((listing) => toListedBackups(listing, false))
    .sort((a, b) => (b.taken_at ?? 0) - (a.taken_at ?? 0));
  const registry = await owners.registry();
  const found: StraySeries[] = [];
  for (const [kind, backups] of groupBy(all, (backup) => backup.kind)) {
    const identityIn = async ({ volume: volid, taken_at: ctime, node }: ListedBackup) => {
      const identity = await owners.identityIn({
        volid,
        kind,
        vmid,
        ctime: ctime ?? 0,
        listedOn: node ?? '',
        knownIdentity: findSeries(known, { volid, ctime })?.identity,
      });
      // One identity stands for a whole series, whose other backups can be older than its `uid`.
      return identity && withoutUid(identity);
    };
    const guests = await splitBackups(backups, { identityIn, maxReads: maxReadsPerGroup });
    let open: StraySeries | undefined;
    for (const backup of backups) {
      const [guest, neighbor] = guests.filter((each) => each.backups.includes(backup));
      const atSeconds = backup.taken_at;
      if (guest?.identity == null || neighbor !== undefined || atSeconds === null) {
        open = undefined;
        continue;
      }
      const { identity } = guest;
      const owner = registry.findMoved({ vmid, kind, identity, atSeconds });
      const listed = { volid: backup.volume, kind, vmid, ctime: atSeconds, knownIdentity: identity };
      const isOfTwin = owner === null && (await owners.isOfTwin(listed));
      const isTwinDeleted = isOfTwin && (await owners.isOfDeletedTwin(listed));
      if (
        open?.identity !== identity ||
        open.owner?.vmid !== owner?.vmid ||
        Boolean(open.isOfTwin) !== isOfTwin ||
        Boolean(open.isTwinDeleted) !== isTwinDeleted
      ) {
        const period = { fromSeconds: atSeconds, untilSeconds: atSeconds };
        const twin = { ...(isOfTwin && { isOfTwin }), ...(isTwinDeleted && { isTwinDeleted }) };
        open = { storage, vmid, kind, identity, owner, ...period, ...twin };
        found.push(open);
      }
      open.fromSeconds = atSeconds;
    }
  }
  const wasCloned = ({ identity, untilSeconds }: StraySeries): boolean =>
    found.some(
      (later) =>
        later.identity === identity &&
        later.owner === null &&
        later.untilSeconds > untilSeconds + maxOverlapSeconds,
    );
  return found.map((series) => (wasCloned(series) ? { ...series, owner: null } : series));
}
