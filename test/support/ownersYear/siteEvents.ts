import { reinstall } from '../../../src/simulator/world/disasters.ts';
import { listReclaimable } from '../alarmLifecycle/freeSpace.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import { setPower } from '../recovery/recover.ts';
import { freeSpace, recoverGuests } from './actions.ts';
import { cloneGuest, createGuest } from './guestEvents.ts';
import type { OwnedSite } from './ownedSite.ts';
import { call } from './proxmoxTasks.ts';
import { insist } from './rights.ts';
import { image, secondBridge } from './sitePlan.ts';
import { jobsOf } from './siteTruth.ts';
import type { Year } from './year.ts';

/** What happens to nodes, storages and jobs. An event that does not apply does nothing. */

/** The owner's job saves to the NAS, and has a retention. */
export async function createBackupJob(year: Year): Promise<void> {
  const { site } = year;
  const state = site.actualState;
  if (site.guests.length === 0 || state.backupJobs.some(({ id }) => id === 'own')) return;
  const { retention } = site.plan;
  const vmid = site.guests.flatMap((guest) => (jobsOf(state, guest).length === 0 ? guest.vmid : [])).join();
  if (vmid === '') return;
  const selectsAll = year.chance(0.3);
  const job = {
    id: 'own',
    storage: 'nas',
    schedule: '03:30',
    'prune-backups': retention,
    'notes-template': '{{guestname}}',
  };
  await year.inProxmox(
    `The owner creates a job with ${retention} for ${selectsAll ? 'all guests' : vmid}.`,
    () => call(site, site, 'POST', '/cluster/backup', { ...job, ...(selectsAll ? { all: 1 } : { vmid }) }),
  );
}

/** The owner limits a job that keeps everything. */
export async function setRetention(year: Year): Promise<void> {
  const { site } = year;
  const job = site.actualState.backupJobs.find(({ retention }) => retention === 'keep-all=1');
  if (job === undefined) return;
  await year.inProxmox(`The owner sets ${site.plan.retention} for the job ${job.id}.`, async () => {
    await call(site, site, 'PUT', `/cluster/backup/${job.id}`, { 'prune-backups': site.plan.retention });
    year.judge.markOwnJob(job.id);
  });
}

export async function removeImage(year: Year): Promise<void> {
  const { volumes } = year.site.actualState;
  const volume = volumes.find('', image);
  if (volume === undefined) return;
  await year.inProxmox(`The owner deletes ${image}.`, () => volumes.free(volume));
  year.repairs.set('the image', () => {
    for (const { actualState } of year.site.clusters) actualState.volumes.put(volume);
  });
}

export async function removeBridge(year: Year): Promise<void> {
  const { actualState, nodes } = year.site;
  await year.inProxmox(`The owner removes ${secondBridge}.`, () =>
    actualState.bridgeNodes.set(secondBridge, []),
  );
  year.repairs.set('the bridge', () => actualState.bridgeNodes.set(secondBridge, nodes));
}

export async function fillStorage(year: Year): Promise<void> {
  const { site, random, judge } = year;
  const name = random.pick(['nas', 'nas', 'local', site.plan.storage]);
  const { shared, usedBytes, totalBytes } = site.storage(name);
  const node = shared ? '' : random.pick(site.nodes);
  const bytes = Math.round(0.93 * totalBytes) - (usedBytes.get(node) ?? 0);
  if (bytes <= 0 || judge.filledStorages.has(name)) return;
  const grow = (deltaBytes: number): void => {
    for (const cluster of shared ? site.clusters : [site]) {
      const usage = cluster.storage(name).usedBytes;
      usage.set(node, (usage.get(node) ?? 0) + deltaBytes);
    }
  };
  judge.filledStorages.add(name);
  await year.inProxmox(`Other data fills ${name}${node && ` on ${node}`} to 93%.`, () => grow(bytes));
  year.repairs.set(`the full storage ${name}`, () => {
    grow(-bytes);
    judge.filledStorages.delete(name);
  });
}

export function tidyUp(year: Year): Promise<void> {
  const { site, random } = year;
  const storage = random.pick(['nas', 'nas', 'nas', 'local', site.plan.storage]);
  const node = storage === 'nas' ? null : random.pick(site.nodes);
  return year.inProxbox(`The owner opens Free Space for ${storage}.`, async () => {
    for (const guest of year.judge.deletedWithBackups(storage, node)) site.story.add('freeable', guest);
    await freeSpace(site, clusterKey, storage, node);
    for (const guest of year.judge.deletedWithBackups(storage, node)) site.story.add('notFreed', guest);
    await insist(site, clusterKey, async () =>
      year.judge.checkOffers(await listReclaimable(site, storage, node), node),
    );
  });
}

/** The aggregator saves the guests every twelve polls, which is a minute by default. Here, a request has that effect. */
async function cutPower(site: OwnedSite, nodes: readonly string[]): Promise<void> {
  await site.request('GET', '/fleet/backups');
  await setPower(site, false, nodes);
}

/** A node is off for minutes or for days. In a long outage, the owner recovers its guests if there is room for them. */
export async function failNode(year: Year): Promise<void> {
  const { site, random } = year;
  const node = random.pick(site.nodes);
  await year.inProxmox(`${node} fails.`, () => cutPower(site, [node]));
  await year.visit();
  if (year.chance(0.4)) {
    const place =
      site.nodes.length > 1
        ? { source_node: node, target: clusterKey }
        : site.plan.spare && { target: 'spare' };
    if (place !== null)
      await year.inProxbox(`The owner recovers its guests on ${place.target}.`, () =>
        recoverGuests(site, { source: clusterKey, ...place }),
      );
    await year.skipDays(random.between(1, 5));
  }
  await year.inProxmox(`${node} returns.`, async () => {
    await setPower(site, true, [node], 0);
    await year.judge.watchReturn(node);
  });
}

export async function reinstallHost(year: Year): Promise<void> {
  const { site } = year;
  if (site.nodes.length > 1) return;
  // Until `reconnect`, the aggregator cannot read the host, and so never sees it empty.
  const isAway = !site.plan.omitsClones && year.chance(0.5);
  await year.inProxmox(
    'The host loses its disks. The owner reinstalls it, and adds the NAS and the token.',
    async () => {
      await cutPower(site, site.nodes);
      if (isAway) await site.stop();
      reinstall(site.actualState, site.clock.now());
      await setPower(site, true, site.nodes, 0);
      await site.createToken(clusterKey);
      await site.run(60_000);
    },
  );
  if (isAway) {
    await createGuest(year, false);
    await cloneGuest(year);
    await year.inProxmox('The owner reconnects the host.', () => site.start());
  }
  await year.look();
}

/** The owner recovers all lost guests, or only the urgent ones. */
export async function recoverHost(year: Year): Promise<void> {
  const { site, judge, random } = year;
  const vmids = random.shuffle(judge.lostVmids);
  if (vmids.length === 0) return;
  const only = year.chance(0.5) ? vmids.slice(0, Math.ceil(vmids.length / 2)) : undefined;
  await year.inProxbox(`The owner recovers ${only?.join(', ') ?? 'the lost guests'}.`, () =>
    recoverGuests(site, { source: clusterKey, target: clusterKey, only }),
  );
}

export function restartAggregator(year: Year): Promise<void> {
  return year.inProxmox('The aggregator restarts.', () => year.site.start());
}
