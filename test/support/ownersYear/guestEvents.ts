import { operate } from '../alarmLifecycle/operate.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import { applyDocument } from './actions.ts';
import * as proxmox from './proxmoxTasks.ts';
import { insist, requireSuccess } from './rights.ts';
import { type Instance, isRunning, labelOf, listInstances } from './siteTruth.ts';
import type { Year } from './year.ts';

/** What happens to single guests. An event that does not apply does nothing. */

const names = ['web', 'db', 'vpn', 'git', 'media', 'cloud', 'games', 'print'];
const newName = ({ random }: Year): string => `${random.pick(names)}-${random.between(1, 99)}`;

/** Makes an event for a running guest of the first cluster, which has no other instance. */
function forGuest(event: (year: Year, instance: Instance) => Promise<void>) {
  return async (year: Year): Promise<void> => {
    const all = listInstances(year.site.clusters);
    const candidates = listInstances([year.site])
      .filter(isRunning)
      .filter(({ guest }) => all.filter((other) => other.guest.identity === guest.identity).length === 1);
    if (candidates.length > 0) await event(year, year.random.pick(candidates));
  };
}

/** Some owners use Proxbox to add a new guest to their job right away. */
export async function createGuest(year: Year, hasProxbox = true): Promise<void> {
  const { site, random } = year;
  const vmid = await proxmox.nextVmid(site);
  const type = year.chance(site.plan.vmShare) ? 'qemu' : 'lxc';
  const name = newName(year);
  await year.inProxmox(`The owner creates ${type === 'qemu' ? 'VM' : 'CT'} ${vmid} (${name}).`, () =>
    proxmox.createGuest(site, random.pick(site.nodes), type, vmid, name),
  );
  const job = site.actualState.backupJobs.find(
    ({ vmids, storage }) => vmids !== undefined && storage === 'nas',
  );
  if (job === undefined || !hasProxbox || year.chance(0.4)) return;
  await site.run(60_000);
  const step = { verb: 'add_to_backup_job', vmid, options: { job: job.id } };
  await year.inProxbox(`The owner adds it to the job ${job.id} in Proxbox.`, () =>
    insist(site, clusterKey, async () => requireSuccess(await operate(site, [step]))),
  );
}

/** A clone gets the lowest free VMID, which is often a lost guest's. Some owners then give it that guest's name and address. */
export async function cloneGuest(year: Year): Promise<void> {
  const { site, random, judge } = year;
  const sources = listInstances([site]).filter(isRunning);
  if (sources.length === 0) return;
  const source = random.pick(sources);
  const { type } = source.guest;
  const vmid = await proxmox.nextVmid(site);
  const former = judge.lost
    .flatMap((identity) => proxmox.newestBackup(site, identity) ?? [])
    .find((volume) => volume.vmid === vmid && volume.backup?.type === type)?.backup?.config;
  const nameKey = type === 'qemu' ? 'name' : 'hostname';
  const settingIn = (key: string) => new RegExp(`^${key}: (.+)$`, 'm').exec(former ?? '')?.[1];
  const isLookalike = former !== undefined && year.chance(0.6);
  const name = (isLookalike && settingIn(nameKey)) || newName(year);
  const label = `${labelOf(source.guest)} to ${vmid} (${name})${isLookalike ? ', with the old address' : ''}`;
  await year.inProxmox(`The owner clones ${label}.`, async () => {
    await proxmox.stop(site, source);
    await proxmox.call(site, site, 'POST', `${proxmox.pathOf(source)}/clone`, {
      newid: vmid,
      full: 1,
      [nameKey]: name,
    });
    await proxmox.start(site, source);
    const clone = { ...source, guest: site.guest(vmid) };
    const net0 = isLookalike ? settingIn('net0') : undefined;
    if (net0 !== undefined)
      await proxmox.call(site, site, 'PUT', `${proxmox.pathOf(clone)}/config`, { net0 });
    await proxmox.start(site, clone);
  });
}

export const renameGuest = forGuest((year, instance) => {
  const name = newName(year);
  const setting = { [instance.guest.type === 'qemu' ? 'name' : 'hostname']: name };
  return year.inProxmox(`The owner renames ${labelOf(instance.guest)} to ${name}.`, () =>
    proxmox.call(year.site, instance.cluster, 'PUT', `${proxmox.pathOf(instance)}/config`, setting),
  );
});

export const deleteGuest = forGuest((year, instance) =>
  year.inProxmox(`The owner deletes ${labelOf(instance.guest)}.`, async () => {
    await proxmox.destroy(year.site, instance);
    year.judge.markDeleted(instance.guest.identity);
  }),
);

/** Proxmox changes a VMID, or moves a guest to another cluster, only by a backup and a restore. */
export const renumberGuest = forGuest(async (year, original) => {
  const { site, random } = year;
  const cluster = random.pick(site.clusters);
  const node = random.pick(cluster.nodes);
  const chosen = random.between(200, 299);
  const vmid =
    year.chance(0.5) || cluster.actualState.guests.has(chosen) ? await proxmox.nextVmid(cluster) : chosen;
  await year.inProxmox(
    `The owner restores a new backup of ${labelOf(original.guest)} as ${vmid} on ${node}, and deletes the original.`,
    async () => {
      const copy = await proxmox.restore(site, await proxmox.backUp(site, original), { cluster, node }, vmid);
      await proxmox.destroy(site, original);
      await proxmox.start(site, copy);
    },
  );
});

export const restoreGuest = forGuest(async (year, instance) => {
  const { site } = year;
  const backup = proxmox.newestBackup(site, instance.guest.identity);
  if (backup === undefined) return;
  await year.inProxmox(`The owner restores ${labelOf(instance.guest)} in place.`, async () => {
    await proxmox.stop(site, instance);
    await proxmox.start(site, await proxmox.restore(site, backup, instance, instance.guest.vmid));
  });
});

export async function restoreLostGuest(year: Year): Promise<void> {
  const { site, judge, random } = year;
  const backups = judge.lost.flatMap((identity) => proxmox.newestBackup(site, identity) ?? []);
  if (backups.length === 0) return;
  const backup = random.pick(backups);
  const vmid = await proxmox.nextVmid(site);
  await year.inProxmox(`The owner restores ${backup.volid} as ${vmid}.`, async () =>
    proxmox.start(
      site,
      await proxmox.restore(site, backup, { cluster: site, node: site.node(0).name }, vmid),
    ),
  );
}

export const exportDocument = forGuest((year, { guest }) =>
  year.inProxbox(`The owner exports ${labelOf(guest)} for a pipeline.`, () =>
    insist(year.site, clusterKey, async () => {
      const { vmid, identity } = guest;
      const path = `/intent/clusters/${clusterKey}/document?baseline=true&vmids=${vmid}`;
      const { text } = await year.site.request<{ text: string }>('GET', path);
      year.documents.push({ text, vmid, identity });
    }),
  ),
);

export async function runPipeline(year: Year): Promise<void> {
  const { site } = year;
  for (const { text, vmid, identity } of year.documents) {
    const holder = site.actualState.guests.get(vmid);
    const settingsOf = (): string => JSON.stringify(holder && [...holder.config, ...holder.pending]);
    const before = settingsOf();
    const label = holder && labelOf(holder);
    await year.inProxbox(`The pipeline applies the old document of ${vmid}.`, () =>
      applyDocument(site, text),
    );
    if (holder?.identity !== identity && settingsOf() !== before)
      site.story.add('otherGuestChanged', `${label}`);
  }
}
