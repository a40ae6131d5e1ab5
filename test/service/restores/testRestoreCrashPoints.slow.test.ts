import assert from 'node:assert/strict';
import { leaseMs } from '../../../src/aggregator/changes/execution/runs/runLease.ts';
import { type Clock, systemClock } from '../../../src/base/clock.ts';
import { testCopyTag } from '../../../src/contract/model/guests/testCopy.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { sampleOf } from '../../support/testRun.ts';
import { actorNamed } from '../../unit/aggregator/changes/fakeCluster.ts';
import { KillSwitch, startProcess } from '../../unit/aggregator/changes/killableProcess.ts';
import { MemoryJournal, MemoryStore } from '../../unit/aggregator/changes/memoryStore.ts';
import { eventually } from '../harness.ts';
import { type IntentService, startIntentService } from '../intentHarness.ts';
import { worldOf } from '../operations/proxmoxCallCases.ts';

const node = 'pve1';
const original = 600;
const batchSize = 4;

/** A kill during a read leaves the same state as a kill before the next write. */
const isWrite = (method: string): boolean => !/^(?:get|find|list|read|is[A-Z]|has[A-Z]|local)/.test(method);

/** Returns a clock whose timers stop firing when its process is gone. */
function processClock({ offsetMs = 0, speed = 1, isGone = (): boolean => false }): Clock {
  return {
    ...systemClock,
    now: () => systemClock.now() + offsetMs,
    monotonicMs: () => systemClock.monotonicMs() * speed,
    setTimeout(callback, delayMs) {
      const timer = setTimeout(() => isGone() || callback(), delayMs).unref();
      return { dispose: () => clearTimeout(timer) };
    },
  };
}

describe('an aggregator that is killed during a test restore', function () {
  this.timeout(600_000);
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService();
  });
  afterEach(() => service.stop());

  for (const type of sampleOf(['qemu', 'lxc'] as const, 2))
    it(`never touches the original ${type} guest or starts a connected copy, before or after any write`, async () => {
      const world = worldOf(service, 'lab');
      const cluster = service.opened[0]?.changes?.intent.resolveCluster({ cluster: 'lab' }) ?? assert.fail();
      const guest = putGuest(world, { vmid: original, node, type, onboot: true, memoryGib: 0.125 });
      const backup = putBackup(world, original);
      const savedSettings = [...guest.config];
      const nicsOf = (vmid: number) =>
        [...(world.guests.get(vmid)?.config ?? [])].flatMap(([key, value]) =>
          /^net\d/.test(key) ? value : [],
        );
      const violations: string[] = [];
      const started: number[] = [];
      service.simulator.world.cluster('lab').writes.event(({ method, template, pathParameters, params }) => {
        const vmid = Number(pathParameters.vmid ?? params.vmid);
        const isStart = template.endsWith('/status/start');
        const isConnected = nicsOf(vmid).some((nic) => type === 'qemu' || !nic.includes('link_down=1'));
        if (
          !(vmid >= 1_000) ||
          method === 'DELETE' ||
          'force' in params ||
          (isStart && (isConnected || started.includes(vmid)))
        )
          violations.push(`${method} ${template} ${vmid}`);
        if (isStart) started.push(vmid);
      });

      const endings = new Set<string>();
      /** Returns whether the first process died before the test ended. */
      async function killAt(ioCalls: number, isKilledAfter: boolean): Promise<boolean> {
        const vmid = 1_000 + 2 * ioCalls + Number(isKilledAfter);
        const where = `killed ${isKilledAfter ? 'after' : 'before'} write ${ioCalls}`;
        const killSwitch = new KillSwitch(ioCalls, isKilledAfter, isWrite);
        const shared = { cluster, store: new MemoryStore(), journal: new MemoryJournal(systemClock) };
        const readRun = () => shared.store.runs.find('run');
        const first = startProcess(
          'first',
          { ...shared, clock: processClock({ offsetMs: -2 * leaseMs, isGone: () => killSwitch.isDead }) },
          killSwitch,
          20,
        );
        const steps = [{ operation: 'test_restore', vmid, node, options: { backup } }] as const;
        void first.operate.start(first.resolveCluster({ cluster: 'lab' }), actorNamed('mira'), {
          runUuid: 'run',
          steps,
          concurrency: 1,
        });
        await eventually(readRun, (run) => killSwitch.isDead || run?.run.state === 'done');
        const { isDead } = killSwitch;
        if (!isDead) await first.dispose();
        // Lets a call that was sent just before the kill reach Proxmox.
        await killSwitch.lastCall;

        // A recovery looks for minutes for a task that was never started.
        const second = startProcess(
          'second',
          { ...shared, clock: processClock({ speed: world.guests.has(vmid) ? 1 : 500 }) },
          null,
          20,
        );
        await second.cleanup.runOnce();
        const run = await eventually(readRun, (found) => found === null || found.run.state === 'done');
        await second.dispose();
        const copy = world.guests.get(vmid);
        const [result] = await shared.store.restoreTests.list('lab');
        endings.add(`${started.includes(vmid) ? 'started' : 'not started'}, ${result?.stage ?? 'no result'}`);
        if (copy !== undefined) {
          assert.deepEqual(
            [copy.status, copy.onboot, copy.tags.includes(testCopyTag)],
            ['stopped', false, true],
            `${where}: ${run?.items[0]?.message}`,
          );
          assert.ok(
            nicsOf(vmid).every((nic) => nic.includes('link_down=1')),
            where,
          );
          removeGuest(world, copy);
        }
        return isDead;
      }

      for (let from = 0, isAnyKilled = true; isAnyKilled; from += batchSize) {
        const points = Array.from({ length: batchSize }, (_, index) => from + index);
        const deaths = await Promise.all(
          points.flatMap((point) => [killAt(point, false), killAt(point, true)]),
        );
        isAnyKilled = deaths.includes(true);
      }
      assert.deepEqual(violations, []);
      assert.deepEqual([guest.status, [...guest.config]], ['running', savedSettings]);
      for (const ending of ['not started, no result', 'not started, restored', 'started, restored'])
        assert.ok(endings.has(ending), `${ending} is not among ${[...endings].join('; ')}`);
    });
});

describe('an aggregator that is killed while it tests the backup of an overwrite', function () {
  this.timeout(600_000);
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService();
  });
  afterEach(() => service.stop());

  for (const isCorrupt of [true, false])
    it(`overwrites the guest ${isCorrupt ? 'never, if the backup is corrupt' : 'at most once'}`, async () => {
      const world = worldOf(service, 'lab');
      const cluster = service.opened[0]?.changes?.intent.resolveCluster({ cluster: 'lab' }) ?? assert.fail();
      const overwritten: number[] = [];
      service.simulator.world.cluster('lab').writes.event(({ params }) => {
        if ('force' in params) overwritten.push(Number(params.vmid));
      });

      /** Returns whether the first process died before the request ended. */
      async function killAfter(ioCalls: number): Promise<boolean> {
        const vmid = 1_000 + ioCalls;
        putGuest(world, { vmid, node, status: 'stopped' });
        const backup = putBackup(world, vmid);
        if (isCorrupt) await service.admin('/storages/nas/damage', { volid: backup, part: 'data' });
        const killSwitch = new KillSwitch(Number.POSITIVE_INFINITY, true, isWrite);
        const shared = { cluster, store: new MemoryStore(), journal: new MemoryJournal(systemClock) };
        const clock = processClock({ offsetMs: -3 * 60_000, isGone: () => killSwitch.isDead });
        const first = startProcess('first', { ...shared, clock }, killSwitch, 20);
        const target = { action: 'restore', backup, vmid, node, kind: 'qemu' } as const;
        const { id } = await first.approvals.request(cluster, actorNamed('mira'), {
          ...target,
          reason: null,
          runUuid: null,
        });
        await first.approvals.approve(id, actorNamed('tom'), target);
        killSwitch.arm(ioCalls, true);
        let isSettled = false;
        void first.executor
          .execute(id, actorNamed('tom'), target)
          .then(() => first.allSettled())
          .then(() => (isSettled = true));
        await eventually(async () => killSwitch.isDead || isSettled, Boolean);
        const { isDead } = killSwitch;
        if (!isDead) await first.dispose();
        await killSwitch.lastCall;

        // A recovery looks for minutes for a task that was never started.
        const second = startProcess('second', { ...shared, clock: processClock({ speed: 50 }) }, null, 20);
        await second.cleanup.runOnce();
        await eventually(
          () => shared.store.approvalRequests.find(id),
          (request) => request?.state !== 'executing',
        );
        await second.dispose();
        return isDead;
      }

      for (let ioCalls = 0; await killAfter(ioCalls); ioCalls += 13);
      assert.deepEqual(overwritten, isCorrupt ? [] : [...new Set(overwritten)]);
      assert.equal(overwritten.length > 0, !isCorrupt);
    });
});
