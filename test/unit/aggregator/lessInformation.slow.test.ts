import assert from 'node:assert/strict';
import { exitCodeByState, toFleetStatus } from '../../../src/cli/status/fleetStatus.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { hasUsableBackup } from '../../../src/domain/states/backupStates.ts';
import { orNull } from '../../../src/http/orNull.ts';
import { createRandom } from '../../../src/simulator/world/random.ts';
import type { WatchedClusterOptions } from '../../support/alarmSimulation/watchedCluster.ts';
import { WatchedCluster } from '../../support/alarmSimulation/watchedCluster.ts';
import { Degrader, reducedTokens } from '../../support/degradedResponses/degrader.ts';
import { liveVerdicts } from '../../support/degradedResponses/liveVerdicts.ts';
import { type Problem, problems, subjectsOf } from '../../support/degradedResponses/problems.ts';

const minuteMs = 60_000;
const seed = Number(process.env.PROXBOX_TEST_SEED ?? 1);
/** How many fields of each polled response are removed in turn. */
const fieldCount = Number(process.env.PROXBOX_TEST_FIELDS ?? 2);

function openCluster(degrader: Degrader, options: WatchedClusterOptions = {}): WatchedCluster {
  const cluster = new WatchedCluster({
    seed,
    guests: 9,
    ha: 2,
    addressing: 'firstNode',
    intercept: degrader.intercept,
    ...options,
  });
  subjectsOf(cluster).vm.config.set('agent', '1');
  // The nightly job would repair some of the problems.
  for (const job of cluster.actualState.backupJobs) job.nextRunMs += 30 * 24 * 60 * minuteMs;
  return cluster;
}

function tokensFor(cluster: WatchedCluster) {
  const { vm, otherVm, container, node } = subjectsOf(cluster);
  return reducedTokens([
    ...[vm, otherVm, container].map(({ vmid }) => `/vms/${vmid}`),
    `/nodes/${node.name}`,
    '/storage/backups',
    '/storage/thin',
  ]);
}

/** Reads everything again that a user can refresh. */
async function refresh(cluster: WatchedCluster): Promise<void> {
  await Promise.all([cluster.collector.refresh(undefined, true), cluster.run(5_000)]);
}

/** Stages a problem. `improvements` collects what has looked better than it did with complete responses. */
async function watch(problem: Problem, degrader: Degrader) {
  const cluster = openCluster(degrader, problem.options);
  await cluster.startNotifying();
  await cluster.run(minuteMs);
  const repair = await problem.stage(cluster);
  await refresh(cluster);
  await cluster.run(17 * minuteMs);
  const alarms = cluster.alarms().filter(({ severity }) => severity !== 'info');
  assert.deepEqual(
    problem.alarms.filter((kind) => cluster.alarms(kind).length === 0),
    [],
    JSON.stringify(alarms.map(({ id }) => id)),
  );
  const isOpen = ({ id }: FleetAlarm) => cluster.alarms().some((alarm) => alarm.id === id);
  /** The exit code of `status` if this alarm had been the only one. */
  const exitCode = (alarm: FleetAlarm) => {
    const relevant = [...cluster.alarms(), ...cluster.engine.unconfirmed('sim')].filter(
      ({ id }) => id === alarm.id || !alarms.some((other) => other.id === id),
    );
    return exitCodeByState[toFleetStatus({ ...cluster.collector.snapshot(), alarms: relevant }, []).state];
  };
  const backedUp = () =>
    cluster.collector.snapshot().guests.flatMap((guest) => (hasUsableBackup(guest) ? guest.vmid : []));
  const before = { exitCodes: alarms.map(exitCode), backedUp: backedUp() };
  const improvements = new Set<string>();
  const remaining = new Set(alarms.map(({ id }) => id));
  // Channels and the history decide after each evaluation whether an alarm has ended.
  cluster.engine.onDidChange(() => {
    for (const [index, alarm] of alarms.entries()) {
      if (!isOpen(alarm) && cluster.engine.canConfirmEnd(alarm)) {
        remaining.delete(alarm.id);
        improvements.add(`${alarm.kind} ended`);
      } else if (exitCode(alarm) < (before.exitCodes[index] ?? 0))
        improvements.add(`${alarm.kind} exits with ${exitCode(alarm)}`);
    }
    for (const vmid of backedUp())
      if (!before.backedUp.includes(vmid)) improvements.add(`${vmid} is backed up`);
  });
  return { cluster, repair, improvements, remaining };
}

describe('less information from Proxmox', function () {
  this.timeout(30 * minuteMs);

  for (const [title, problem] of Object.entries(problems))
    it(`ends no alarm about ${title}, but a repair does`, async () => {
      const degrader = new Degrader();
      const violations: string[] = [];
      /** The endpoints that are not read again for these problems. */
      const unrelated = new Set<string>();
      let watched = await watch(problem, degrader);
      const trial = async (name: string, run: (cluster: WatchedCluster) => Promise<void>) => {
        const found = watched.improvements;
        await run(watched.cluster);
        await refresh(watched.cluster);

        assert.deepEqual(watched.cluster.errors, [], name);
        if (found.size === 0) return;
        violations.push(`${name}: ${[...found].join(', ')}`);
        await watched.cluster.dispose();
        watched = await watch(problem, degrader);
      };
      try {
        for (const degradation of degrader.degradations(createRandom(seed).fork(title), fieldCount))
          await trial(Object.values(degradation).join(' '), async (cluster) => {
            degrader.current = degradation;
            degrader.hits = 0;
            await refresh(cluster);
            // Data behind an alarm is polled at least this often.
            for (
              let waitedMs = 0;
              degrader.hits === 0 && waitedMs < 3 * minuteMs && !unrelated.has(degradation.reader);
              waitedMs += 5_000
            )
              await cluster.run(5_000);
            await cluster.run(10_000);
            if (degrader.hits === 0) unrelated.add(degradation.reader);
            degrader.current = null;
          });
        for (const [name, permissions] of tokensFor(watched.cluster))
          await trial(name, async (cluster) => {
            cluster.setPermissions(permissions);
            await cluster.run(3 * minuteMs);
            await refresh(cluster);
            await cluster.run(30_000);
            cluster.setPermissions(null);
          });
        assert.deepEqual(violations, []);
        assert.deepEqual([...degrader.uncovered], []);
        await watched.repair();
        await refresh(watched.cluster);
        await watched.cluster.run(35 * minuteMs);
        assert.deepEqual([...watched.remaining], []);
      } finally {
        await watched.cluster.dispose();
      }
    });

  it('leaves an alarm in replies until its end is confirmed', async () => {
    const degrader = new Degrader();
    const cluster = openCluster(degrader);
    const { node } = subjectsOf(cluster);
    const readKinds = async () => {
      await cluster.run(minuteMs);
      return (await cluster.engine.read()).flatMap(({ kind, severity }) => (severity === 'info' ? [] : kind));
    };
    try {
      node.diskFaults = { systemDiskRatio: 0.97 };
      assert.deepEqual(await readKinds(), ['systemDiskFull']);
      degrader.current = { reader: 'resources', mode: 'missingField', field: 'disk' };
      node.diskFaults = {};
      assert.deepEqual(await readKinds(), ['systemDiskFull']);
      degrader.current = null;
      assert.deepEqual(await readKinds(), []);
    } finally {
      await cluster.dispose();
    }
  });

  for (const [title, verdict] of Object.entries(liveVerdicts))
    it(`never approves of ${title}`, async () => {
      const degrader = new Degrader();
      const cluster = openCluster(degrader, { ...verdict.options, startsIdle: true });
      const isFavorable = () => orNull(verdict.isFavorable(cluster));
      try {
        await verdict.prepare?.(cluster);
        await cluster.run(30_000);
        assert.equal(await isFavorable(), true);
        await verdict.stage(cluster);
        await cluster.run(30_000);
        assert.equal(await isFavorable(), false);
        const violations: string[] = [];
        for (const degradation of degrader.degradations(createRandom(seed), Number.POSITIVE_INFINITY)) {
          degrader.current = degradation;
          if (await isFavorable()) violations.push(Object.values(degradation).join(' '));
          degrader.current = null;
          await isFavorable();
        }
        for (const [name, permissions] of tokensFor(cluster)) {
          cluster.setPermissions(permissions);
          if (await isFavorable()) violations.push(name);
        }
        assert.deepEqual(violations, []);
      } finally {
        await cluster.dispose();
      }
    });
});
