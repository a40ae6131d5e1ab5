import { haArmedState, listBackups, listGuests, onlineNodes } from './clusterState.ts';
import { Guest } from './guest.ts';
import type { ClusterLayout } from './preflight.ts';
import type { Proxmox } from './proxmox.ts';
import type { Settings } from './settings.ts';

/** Removes what a run of the acceptance suite has created on a cluster. */

/** Each run puts a tag with this prefix on its guests, and begins the names of its HA rules and groups with that tag. */
export const runTagPrefix = 'proxbox-acceptance-';

export interface CleanupTarget {
  readonly pve: Proxmox;
  readonly settings: Settings;
  readonly layout: ClusterLayout;
}

/** Returns the guests on online nodes that carry a tag. Clones inherit it, so this also finds those outside the VMID range. */
export async function findTagged(pve: Proxmox, tag: string): Promise<Guest[]> {
  const found: Guest[] = [];
  const online = await onlineNodes(pve);
  for (const { type, vmid, node } of await listGuests(pve)) {
    if (!online.includes(node)) continue;
    const guest = new Guest(pve, type, vmid);
    // A guest may be destroyed or migrate between the two calls.
    const { tags } = await pve.until(`the tags of ${guest.sid}`, async () => ({
      tags: (await guest.exists()) ? await guest.tags() : [],
    }));
    if (tags.includes(tag)) found.push(guest);
  }
  return found;
}

/** Returns the tags of earlier runs that left guests in the VMID range. */
export async function findLeftoverTags({ pve, settings }: CleanupTarget): Promise<string[]> {
  const { first, last } = settings.vmids;
  const inRange = (await listGuests(pve)).filter(({ vmid }) => vmid >= first && vmid <= last);
  const tags = await Promise.all(inRange.map(({ type, vmid }) => new Guest(pve, type, vmid).tags()));
  return [...new Set(tags.flat().filter((tag) => tag.startsWith(runTagPrefix)))];
}

/** Destroys a guest with its HA resource and backups, but only if it carries the tag. Retries while it is locked. */
export async function destroyGuest(
  { pve, settings }: CleanupTarget,
  guest: Guest,
  tag: string,
): Promise<void> {
  const { first, last } = settings.vmids;
  await pve.until(`${guest.sid} to be destroyed`, async () => {
    if (!(await guest.exists()) || !(await guest.tags()).includes(tag)) return true;
    await guest.ensureNoHa();
    await guest.ensure('stopped');
    // Outside the range, a backup with this VMID belongs to an earlier guest.
    if (guest.vmid >= first && guest.vmid <= last) {
      for (const name of await onlineNodes(pve)) {
        for (const { volid, vmid, protected: isProtected } of await listBackups(
          pve,
          name,
          settings.backupStorage,
        )) {
          if (Number(vmid) !== guest.vmid) continue;
          const path = `/nodes/${name}/storage/${settings.backupStorage}/content/${encodeURIComponent(volid)}`;
          if (isProtected) await pve.write('PUT', path, { protected: 0 });
          await pve.write('DELETE', path);
        }
      }
    }
    await guest.write('DELETE', '', { purge: 1 });
    return true;
  });
}

/** Arms HA if it is disarmed, and waits until that has taken effect. */
export async function armHa(pve: Proxmox): Promise<void> {
  const isDisarmed = async (): Promise<boolean> => (await haArmedState(pve))?.startsWith('disarm') === true;
  if (await isDisarmed()) await pve.write('POST', '/cluster/ha/status/arm-ha');
  await pve.until('HA to be armed', async () => !(await isDisarmed()));
}

/**
 * Removes the guests, backups, HA rules and HA groups of one run.
 *
 * @throws Error naming everything that could not be removed.
 */
export async function removeRun(target: CleanupTarget, tag: string): Promise<void> {
  const { pve, layout } = target;
  const guests = await findTagged(pve, tag);
  const results = await Promise.allSettled(guests.map((guest) => destroyGuest(target, guest, tag)));
  const problems = results.flatMap((result) =>
    result.status === 'rejected' ? [(result.reason as Error).message] : [],
  );
  const online = await onlineNodes(pve);
  for (const { name } of layout.nodes)
    if (!online.includes(name))
      problems.push(`${name} is offline. Start it, and then use: npm test -- pve --clean`);
  const [path, key] = layout.hasHaRules ? ['/cluster/ha/rules', 'rule'] : ['/cluster/ha/groups', 'group'];
  for (const row of await pve.get<Record<string, string>[]>(path)) {
    if (row[key]?.startsWith(tag))
      await pve.write('DELETE', `${path}/${row[key]}`).catch((error: Error) => problems.push(error.message));
  }
  if (problems.length > 0) throw new Error(`The cleanup of ${tag} is incomplete:\n${problems.join('\n')}`);
}
