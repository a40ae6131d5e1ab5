import { healthySites, watchHealthySite } from '../support/alarmLifecycle/healthySites.ts';
import { measureIdleRequests } from '../support/alarmSimulation/idleRequests.ts';
import { runRandomFaults } from '../support/alarmSimulation/randomFaults.ts';
import { runRoutineWork } from '../support/alarmSimulation/routineWork.ts';
import type { WatchedClusterOptions } from '../support/alarmSimulation/watchedCluster.ts';
import type { Figure } from './figure.ts';

const healthyFleet: readonly WatchedClusterOptions[] = [
  { seed: 1, nodes: 5, guests: 20, ha: 8, release: '9.2', addressing: 'everyNode' },
  { seed: 2, nodes: 3, guests: 9, ha: 4, release: '8.4', addressing: 'loadBalancer' },
  { seed: 3, nodes: 3, guests: 9, ha: 0, release: '9.2', addressing: 'firstNode' },
  { seed: 4, nodes: 3, guests: 9, ha: 3, release: '8.4', addressing: 'everyNode', hasPast: true },
];

/**
 * Counts false and missing alarms in simulated time. `PROXBOX_BENCH_HOURS` and `PROXBOX_BENCH_SEQUENCES` shorten the
 * run. Each fault is printed.
 */
export async function measureAlarmAccuracy(): Promise<Figure[]> {
  const hours = Number(process.env.PROXBOX_BENCH_HOURS ?? 24);
  const sequences = Number(process.env.PROXBOX_BENCH_SEQUENCES ?? 100);
  const totals = { activities: 0, notifications: 0, alarms: 0, violations: 0 };
  for (const options of healthyFleet) {
    const { activities, notifications, alarms } = await runRoutineWork(options, hours * 3_600_000);
    for (const alarm of alarms) console.error(`seed ${options.seed}: ${alarm}`);
    totals.activities += activities;
    totals.notifications += notifications;
    totals.alarms += alarms.length;
  }
  for (let seed = 1; seed <= sequences; seed += 1) {
    const violation = await runRandomFaults(seed, { hasPast: seed % 4 === 0 });
    if (violation === null) continue;
    console.error(violation);
    totals.violations += 1;
  }
  const requests: Figure[] = [];
  for (const hasPast of [false, true]) {
    const { perMinute } = await measureIdleRequests(hasPast);
    requests.push({
      name: `idle cluster of 50 guests ${hasPast ? 'with' : 'without'} a past`,
      value: perMinute,
      unit: 'requests/min',
      goal: 130,
    });
  }
  const sites: Figure[] = [];
  for (const [name, options] of Object.entries(healthySites)) {
    const { notifications, requestsPerMinute } = await watchHealthySite(options, hours * 60);
    for (const summary of notifications) console.error(`${name}: ${summary}`);
    sites.push(
      { name, value: requestsPerMinute, unit: 'requests/min', goal: 130 },
      {
        name: `${name}, ${hours} simulated hours: notifications`,
        value: notifications.length,
        unit: '',
        goal: 0,
      },
    );
  }
  const routine = `${healthyFleet.length} healthy clusters, ${hours} simulated hours, ${totals.activities} activities`;
  return [
    ...requests,
    ...sites,
    { name: `${routine}: notifications`, value: totals.notifications, unit: '', goal: 0 },
    { name: `${routine}: alarms above info`, value: totals.alarms, unit: '' },
    {
      name: `${sequences} random fault sequences: with a false green, a false "Resolved" or surfaces that disagree`,
      value: totals.violations,
      unit: '',
      goal: 0,
    },
  ];
}
