import { orNull } from '../../../../http/orNull.ts';
import { type GuestIdentity, toGuestIdentity } from '../../../../pve/guestIdentity.ts';
import type { SavedGuest, VanishedGuest } from '../../../collect/backups/backupInventory.ts';
import { lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import type { GuestFacts } from '../cluster/clusterFacts.ts';
import { ClusterProbe } from '../cluster/clusterProbe.ts';
import { readTaskHistory, TaskHistory } from '../cluster/taskHistory.ts';
import { listsAllGuests } from '../cluster/volumeUse.ts';
import type { MonitoredCluster } from '../clusterAccess.ts';

/** A guest that a cluster has or had. */
export interface KnownGuest extends Pick<SavedGuest, 'vmid' | 'kind' | 'name'> {
  /** `null` if its configuration was never saved. */
  readonly savedIdentity: GuestIdentity | null;
}

/** The living and the missing guests of one cluster. */
export interface ClusterGuests extends Pick<MonitoredCluster, 'isOwn' | 'saved'> {
  readonly tasks: TaskHistory;
  readonly listed: readonly (KnownGuest & { readIdentity(): Promise<GuestIdentity | null> })[];
  /** The guests that were saved, and are not listed now. They may be lost, deleted or out of reach. */
  readonly missing: readonly (KnownGuest & Pick<VanishedGuest, 'lastSeenMs' | 'loss'>)[];
  /** Whether all guests and all task logs were listed. */
  readonly isComplete: boolean;
}

/** Joins what a cluster reports now with what was saved about it. An unreadable cluster has only missing guests. */
export async function readClusterGuests(
  { api, isOwn, isUnreachable, saved, vanished }: MonitoredCluster,
  probe = new ClusterProbe(api),
  knownTasks?: TaskHistory,
): Promise<ClusterGuests> {
  const facts = isUnreachable ? null : await orNull(probe.facts());
  const tasks = knownTasks ?? (facts && (await orNull(readTaskHistory(probe))));
  const isListed = ({ vmid, kind, name }: SavedGuest): boolean => {
    const guest = facts?.guests.get(vmid);
    return guest?.kind === kind && guest?.name === name;
  };
  const listed = [...(facts?.guests.values() ?? [])].map(({ vmid, kind, name, node }) => {
    const row = saved?.guests.get(vmid);
    return {
      vmid,
      kind,
      name,
      savedIdentity: row && isListed(row) ? savedIdentityOf(row) : null,
      readIdentity: () => readCurrentIdentity(probe, { vmid, kind, node }),
    };
  });
  const unlisted = [...(saved?.guests.values() ?? [])]
    .filter((row) => !isListed(row))
    .map((row) => ({ ...row, lastSeenMs: row.lastSeenMs ?? saved?.readAtMs ?? 0 }));
  const isComplete = tasks?.unreadNodes.length === 0 && (await orNull(listsAllGuests(probe))) === true;
  return {
    isOwn,
    saved,
    tasks: tasks ?? new TaskHistory(api, { tasks: [], unreadNodes: [] }),
    listed,
    missing: [...vanished, ...unlisted].map((row) => ({ ...row, savedIdentity: savedIdentityOf(row) })),
    isComplete,
  };
}

/** Returns `null` if the guest's configuration is unreadable or incomplete. */
export async function readCurrentIdentity(
  probe: ClusterProbe,
  { vmid, kind, node }: Pick<GuestFacts, 'vmid' | 'kind' | 'node'>,
): Promise<GuestIdentity | null> {
  const host = (await probe.facts()).nodes.find(({ name, online }) => name === node && online === true);
  const config = host && (await orNull(probe.guestConfig(host.name, kind, vmid)));
  return config?.values.lock === 'create' || config == null ? null : toGuestIdentity(config);
}

/** Keeps a placeholder name, because a guest without a name would resemble every other one. */
function savedIdentityOf(row: SavedGuest): GuestIdentity | null {
  return row.profile == null ? null : { ...lastIdentityOf(row), name: row.name };
}
