import { type SimGuest, sidOf } from '../../../src/simulator/world/model.ts';
import { startError } from '../../../src/simulator/world/startError.ts';
import { foreignLocalDiskVmid } from '../../../src/simulator/world/withPast.ts';
import { WatchedCluster, type WatchedClusterOptions } from './watchedCluster.ts';

/** The routine work of a healthy cluster, none of which may cause a notification. */

const minuteMs = 60_000;

type Wait = (durationMs: number) => Promise<void>;
type Activity = (cluster: WatchedCluster, node: string, wait: Wait) => Promise<void>;

const isManaged = ({ actualState: truth }: WatchedCluster, guest: SimGuest): boolean =>
  truth.store.resources.has(sidOf(guest));

function migrateAway(cluster: WatchedCluster, node: string, guests: readonly SimGuest[]): void {
  for (const guest of guests) {
    const { vmid } = guest;
    // Repeated migrations to a node that lacks the guest's CPU type are a real problem.
    const targets = cluster.nodes.filter(
      (name) => name !== node && startError(cluster.actualState, guest, name) === null,
    );
    if (vmid === foreignLocalDiskVmid || targets.length === 0) continue;
    const target = cluster.random.pick(targets);
    cluster.command((world, now) => world.migrateGuest(vmid, target, now));
  }
}

/** Sends a power action to each guest on a node that HA does not manage. */
async function powerUnmanaged(cluster: WatchedCluster, node: string, action: string): Promise<void> {
  for (const guest of cluster.guestsOn(node).filter((candidate) => !isManaged(cluster, candidate)))
    await cluster.post('aggregator', `/nodes/${node}/${guest.type}/${guest.vmid}/status/${action}`);
}

const activities: Readonly<Record<string, Activity>> = {
  async backup(cluster, node, wait) {
    const hasManagedGuests = cluster.guestsOn(node).some((guest) => isManaged(cluster, guest));
    const mode = hasManagedGuests ? 'snapshot' : 'stop';
    await cluster.post('operator', `/nodes/${node}/vzdump`, { all: 1, storage: 'backups', mode });
    do await wait(minuteMs);
    while (cluster.actualState.tasks.listByNode(node).some(({ endtime }) => endtime === undefined));
  },
  async migration(cluster, node, wait) {
    migrateAway(cluster, node, cluster.guestsOn(node).slice(0, 2));
    await wait(1.5 * minuteMs);
  },
  async guestShutdown(cluster, node, wait) {
    await powerUnmanaged(cluster, node, 'shutdown');
    await wait(1.5 * minuteMs);
    await powerUnmanaged(cluster, node, 'start');
    await wait(minuteMs / 2);
  },
  async rebootInProxmox(cluster, node, wait) {
    await cluster.post('operator', `/nodes/${node}/status`, { command: 'reboot' });
    await wait(4 * minuteMs);
  },
  async drainAndReboot(cluster, node, wait) {
    migrateAway(cluster, node, cluster.guestsOn(node));
    await wait(1.5 * minuteMs);
    await cluster.post('aggregator', `/nodes/${node}/status`, { command: 'reboot' });
    await wait(3 * minuteMs);
  },
  async shutdownAndPowerOn(cluster, node, wait) {
    await cluster.post('aggregator', `/nodes/${node}/status`, { command: 'shutdown' });
    await wait(3 * minuteMs);
    cluster.command((world, now) => world.setNodePower(node, true, now));
    await wait(3 * minuteMs);
  },
  async rebootInMaintenance(cluster, node, wait) {
    if (cluster.actualState.store.managerStatus === null) return;
    cluster.command((world, now) => world.setNodeMaintenance(node, true, now));
    await wait(1.5 * minuteMs);
    await cluster.post('operator', `/nodes/${node}/status`, { command: 'reboot' });
    await wait(3 * minuteMs);
    cluster.command((world, now) => world.setNodeMaintenance(node, false, now));
    await wait(1.5 * minuteMs);
  },
};

/** What the aggregator reported about a healthy cluster. Both lists should be empty. */
export interface RoutineResult {
  /** Each distinct alarm above the severity `info`, with the activity during which it was raised. */
  readonly alarms: readonly string[];
  readonly notifications: number;
  readonly activities: number;
}

/** Performs every activity once in random order and on random nodes, and repeats that for at least `durationMs`. */
export async function runRoutineWork(options: WatchedClusterOptions, durationMs = 0): Promise<RoutineResult> {
  const cluster = new WatchedCluster(options);
  const endMs = cluster.clock.now() + durationMs;
  const alarms = new Set<string>();
  let current = 'start';
  let count = 0;
  cluster.engine.onDidChange(() => {
    for (const { severity, summary } of cluster.alarms())
      if (severity !== 'info') alarms.add(`${current}: ${summary}`);
  });
  try {
    await cluster.startNotifying();
    await cluster.run(minuteMs / 2);
    do {
      for (const [name, activity] of cluster.random.shuffle(Object.entries(activities))) {
        const node = cluster.random.pick(cluster.nodes);
        current = `${name} on ${node}`;
        await activity(cluster, node, (waitMs) => cluster.run(waitMs));
        count += 1;
      }
    } while (cluster.clock.now() < endMs);
    return { alarms: [...alarms], notifications: cluster.notifications.length, activities: count };
  } finally {
    await cluster.dispose();
  }
}
