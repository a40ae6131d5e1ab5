import { NetBoxClient } from '../../src/aggregator/netbox/netboxClient.ts';
import type { NetBoxReport } from '../../src/contract/netbox/netboxReport.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { registerClusters } from '../support/netbox/netboxEndpoint.ts';
import { netboxFields, pluginPath } from '../support/netbox/netboxFields.ts';
import { fleetOf, update as updateFleet } from '../support/netbox/netboxFleet.ts';
import {
  type NetBoxUnderTest,
  realNetBox,
  startStandIn,
  useRealNetBox,
} from '../support/netbox/netboxUnderTest.ts';
import { syncOnce } from '../support/netbox/syncOnce.ts';
import type { Figure } from './figure.ts';
import { measureChangePropagation } from './netboxPropagationBench.ts';
import { compareWithProxboxApi } from './proxboxApiBench.ts';

/** The cluster sizes for measuring change propagation. Filling a real NetBox for a larger cluster takes minutes. */
const nodeCounts = { real: [32], standIn: [32, 100] };

/**
 * Measures NetBox syncs. Timings need a real NetBox with the plugin (`PROXBOX_TEST_NETBOX`, which is emptied);
 * requests are also counted on the stand-in. If `BENCH_PROXBOX_API` names a Python interpreter with proxbox-api
 * installed, only the comparison with proxbox-api runs.
 */
export async function measureNetBox(): Promise<Figure[]> {
  const python = process.env.BENCH_PROXBOX_API;
  if (python !== undefined) return measureComparison(python);
  const address = realNetBox();
  const netbox = address === null ? await startStandIn({ hasPlugin: true }) : useRealNetBox(address);
  try {
    return [
      ...(await measureDemo(netbox, address !== null)),
      ...(address === null ? [] : await measureLarge(netbox)),
      await measureKills(),
      ...(await measureChangePropagation(netbox, address === null ? nodeCounts.standIn : nodeCounts.real)),
    ];
  } finally {
    await netbox.stop();
  }
}

/** Compares the sync with proxbox-api. `BENCH_CLUSTERS=edge` selects demo clusters; the default is all of them. */
async function measureComparison(python: string): Promise<Figure[]> {
  const clusters = process.env.BENCH_CLUSTERS?.split(',');
  const simulator = await startSimulator({
    noActivity: true,
    ...(clusters === undefined ? {} : { clusters }),
  });
  try {
    return await compareWithProxboxApi(python, simulator.clusters);
  } finally {
    await simulator.close();
  }
}

const update = ({ clusters }: Simulator, { url, token }: NetBoxUnderTest): Promise<NetBoxReport> =>
  syncOnce(clusters, { url, token, callDeadlineMs: 600_000 });

const requestsOf = ({ requests }: NetBoxReport): number => requests.reads + requests.writes;

/** Measures the sync of the demo (3 clusters, 9 nodes, 46 guests), including the plugin's records. */
async function measureDemo(netbox: NetBoxUnderTest, isReal: boolean): Promise<Figure[]> {
  const simulator = await startSimulator({ noActivity: true });
  try {
    if (isReal) await netbox.empty();
    await registerClusters(netbox, simulator.clusters);
    const writeTimer = watchWrites();
    const first = await update(simulator, netbox);
    const writingMs = writeTimer.stop();
    const [rejected] = first.failed;
    if (rejected !== undefined) throw new Error(`NetBox refused ${rejected.object}: ${rejected.reason}`);
    const second = await update(simulator, netbox);
    const guest = [...(simulator.world.clusters.get('lab')?.world.guests.values() ?? [])][0];
    if (guest === undefined) throw new Error('the demo has guests');
    guest.config.set('name', 'renamed');
    guest.name = 'renamed';
    const changed = await update(simulator, netbox);
    const times: Figure[] = [
      { name: 'NetBox, first update of 46 guests', value: first.durationMs / 1000, unit: 's', goal: 25 },
      {
        name: '  excluding the write time of NetBox',
        value: first.durationMs / writingMs,
        unit: '×',
        goal: 1.3,
      },
      { name: 'NetBox, again, nothing changed', value: second.durationMs / 1000, unit: 's' },
    ];
    return [
      { name: 'NetBox, first update of 46 guests', value: requestsOf(first), unit: 'requests', goal: 60 },
      { name: 'NetBox, again, nothing changed', value: requestsOf(second), unit: 'requests', goal: 25 },
      { name: 'NetBox, again, nothing changed', value: second.requests.writes, unit: 'writes', goal: 0 },
      { name: 'NetBox, one guest renamed', value: changed.requests.writes, unit: 'writes', goal: 3 },
      ...(isReal ? times : []),
    ];
  } finally {
    await simulator.close();
  }
}

async function measureLarge(netbox: NetBoxUnderTest): Promise<Figure[]> {
  const simulator = await startSimulator({ clusters: 1, nodes: 5, guests: 300, ha: 50, noActivity: true });
  try {
    await netbox.empty();
    const first = await update(simulator, netbox);
    const second = await update(simulator, netbox);
    return [
      { name: 'NetBox, first update of 300 guests', value: first.durationMs / 1000, unit: 's', goal: 180 },
      { name: 'NetBox, again, 300 guests', value: second.durationMs / 1000, unit: 's', goal: 4 },
    ];
  } finally {
    await simulator.close();
  }
}

/** Measures how long at least one write to NetBox was in flight. */
function watchWrites(): { stop(): number } {
  const { send } = NetBoxClient.prototype;
  let inFlight = 0;
  let sinceMs = 0;
  let totalMs = 0;
  NetBoxClient.prototype.send = async function (this: NetBoxClient, ...args) {
    if (inFlight === 0) sinceMs = performance.now();
    inFlight += 1;
    try {
      return await send.apply(this, args);
    } finally {
      inFlight -= 1;
      if (inFlight === 0) totalMs += performance.now() - sinceMs;
    }
  };
  return {
    stop() {
      NetBoxClient.prototype.send = send;
      return totalMs;
    },
  };
}

/** How many times a sync is interrupted, each time at a different write. */
const kills = 50;

/** Counts the duplicate and missing objects after interrupting and repeating a sync, summed over all attempts. */
async function measureKills(): Promise<Figure> {
  const fleet = fleetOf({
    guests: Object.fromEntries(Array.from({ length: 60 }, (_, index) => [100 + index, {}])),
  });
  const count = async (netbox: NetBoxUnderTest): Promise<number> =>
    (
      await Promise.all(
        Object.keys(netboxFields)
          .filter((path) => !path.startsWith(pluginPath))
          .map(netbox.all),
      )
    ).flat().length;
  const reference = await startStandIn();
  const { requestCounts: sent } = await updateFleet(reference, fleet);
  const expectedCount = await count(reference);
  await reference.stop();
  let differences = 0;
  for (let kill = 0; kill < kills; kill += 1) {
    const netbox = await startStandIn();
    const { standIn } = netbox;
    if (standIn === null) throw new Error('kills are tried on the stand-in');
    let remainingWrites = Math.floor((kill * sent.writes) / kills);
    standIn.intercept = ({ method }) => {
      if (method !== 'GET') remainingWrites -= 1;
      return remainingWrites < 0 && method !== 'GET' ? { status: 502, body: '<html>' } : null;
    };
    await updateFleet(netbox, fleet).catch(() => undefined);
    standIn.intercept = () => null;
    await updateFleet(netbox, fleet);
    differences += Math.abs((await count(netbox)) - expectedCount);
    await netbox.stop();
  }
  return {
    name: `NetBox, killed ${kills} times and run again`,
    value: differences,
    unit: 'differences',
    goal: 0,
  };
}
