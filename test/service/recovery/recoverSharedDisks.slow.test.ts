import assert from 'node:assert/strict';
import { moveBlockMessages } from '../../../src/aggregator/changes/workflows/recovery/sharedDiskMessages.ts';
import { delay } from '../../../src/base/clock.ts';
import type { RecoveryPlan, RecoveryProgress } from '../../../src/contract/operate/recovery.ts';
import { nodeAlarmMessages } from '../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { moveConfiguration } from '../../../src/simulator/world/disasters.ts';
import { perform, type Step } from '../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import type { SiteOptions } from '../../support/alarmLifecycle/siteOptions.ts';
import {
  crash,
  enterMaintenance,
  isolate,
  minuteMs,
  nodeOf,
  operate,
  powerOff,
  powerOn,
  reconnect,
  setGuest,
  wait,
} from '../../support/alarmLifecycle/steps.ts';
import { finishRecovery, planFor, startPlan, watchSite } from '../../support/recovery/recover.ts';
import { pasteOn } from '../../support/recovery/rootShell.ts';
import { freezeLastNode, lostNode, manage, moveGuests } from '../../support/recovery/sharedDisks.ts';
import { checkStep } from '../../support/refusals/attempts.ts';

/** The lost node has VM 102, which HA manages, and VM 105. */
describe('recovering guests with their shared disks', function () {
  this.timeout(300_000);
  let site: Site;
  afterEach(async () => {
    await site.dispose();
    assert.deepEqual(site.errors, []);
  });

  async function open(loss: Step = freezeLastNode, prepare: Step = [], options: SiteOptions = {}) {
    site = new Site(options);
    await perform(site, prepare);
    await watchSite(site);
    await perform(site, [manage(102), loss]);
  }
  const guestOf = <Row extends { vmid: number }>({ guests }: { guests: readonly Row[] }, vmid: number) =>
    guests.find((guest) => guest.vmid === vmid) ?? assert.fail();
  const codesOf = (plan: RecoveryPlan, vmid: number) => guestOf(plan, vmid).findings.map(({ code }) => code);
  const begin = async (choices = {}) => startPlan(site, await planFor(site, { ...moveGuests, ...choices }));
  const pasteBlock = (run: RecoveryProgress) =>
    pasteOn(site, run.root_step?.commands ?? assert.fail('no block'));
  const isRunning = (vmid: number) => site.guest(vmid).startedAtMs !== null;
  const haState = () => site.actualState.store.resources.get('vm:102')?.state;
  const alarm = async () => {
    const { alarms } = await site.request<{ alarms: Record<string, unknown>[] }>('GET', '/fleet/alarms');
    return alarms.find(({ kind }) => kind === 'nodeLost') ?? assert.fail('no alarm');
  };
  const downCount = async () => {
    await site.run(15_000);
    return ((await alarm()).guests as unknown[]).length;
  };
  async function untilIgnored(): Promise<void> {
    for (let second = 0; haState() !== 'ignored'; second += 1) {
      assert.ok(second < 60, 'HA never ignored the guest');
      await site.clock.advance(1_000);
    }
  }
  function assertBack(): void {
    const { managerStatus } = site.actualState.store;
    assert.deepEqual([isRunning(102), haState()], [true, 'started']);
    assert.notEqual(nodeOf(site, 102), lostNode);
    assert.ok(
      JSON.stringify(managerStatus).includes('"started"') &&
        !JSON.stringify(managerStatus).includes('freeze'),
    );
  }

  it('leads from the alarm to a frozen guest and a guest without HA that run again', async () => {
    await open();
    assert.partialDeepStrictEqual(await alarm(), { nextStep: nodeAlarmMessages.recoverNextStep() });
    assert.partialDeepStrictEqual(((await alarm()).remedies as unknown[])[0], {
      command: `proxbox recover --cluster sim --node ${lostNode} --use-shared-disks`,
    });
    const plan = await planFor(site, moveGuests);
    for (const vmid of [102, 105])
      assert.partialDeepStrictEqual(guestOf(plan, vmid), {
        status: 'ready',
        is_moved: true,
        backup: null,
        new_vmid: vmid,
        start: true,
      });
    assert.partialDeepStrictEqual(plan.ranked_findings?.[0], {
      code: 'sharedDisks.confirm',
      rank: 'loses_data',
    });
    const unconfirmed = await site.send('POST', '/operate/recoveries', {
      run_uuid: 'run',
      choices: plan.choices,
    });
    assert.equal(JSON.parse(unconfirmed.body).reason, 'confirmation_required');

    const started = await startPlan(site, plan);
    assert.deepEqual([await downCount(), haState()], [2, 'started']);
    assert.equal(pasteBlock(started).status, 0);
    const run = await finishRecovery(site, started);
    assert.deepEqual(
      [run.state, run.root_step, isRunning(105), await downCount()],
      ['succeeded', undefined, true, 0],
    );
    assertBack();

    await perform(site, [wait(minuteMs), operate(105, 'status/shutdown'), wait(minuteMs)]);
    assert.equal(await downCount(), 0, 'a later shutdown is no part of the outage');
    await perform(site, [powerOn(2), wait(4 * minuteMs)]);
    assert.equal(pasteBlock(started).status, 1);
    assertBack();
  });

  it('plans as before without the choice', async () => {
    await open();
    const plan = await planFor(site, { ...moveGuests, use_shared_disks: undefined });
    assert.deepEqual(
      plan.guests.map(({ status, is_moved: isMoved }) => [status, isMoved]),
      [
        ['standby', undefined],
        ['blocked', undefined],
      ],
    );
  });

  it('counts moved guests as down until they run, and starts them in a later run without a block', async () => {
    await open();
    for (const vmid of [102, 105]) moveConfiguration(site.actualState, vmid, 'sim-n02');
    await site.run(minuteMs);
    await site.start();
    assert.equal(await downCount(), 2);
    const { guests } = await site.request<{ guests: unknown[] }>('GET', '/fleet/guest-states?q=is:down');
    assert.equal(guests.length, 2);
    const started = await begin();
    assert.equal(started.root_step, undefined);
    assert.deepEqual([(await finishRecovery(site, started)).state, isRunning(105)], ['succeeded', true]);
    assertBack();
  });

  it('does not lead to the recovery again while its plan blocks every guest', async () => {
    await open(freezeLastNode, [setGuest(102, { lock: 'backup' }), setGuest(105, { lock: 'backup' })]);
    const isOffered = async () => JSON.stringify((await alarm()).remedies).includes('--use-shared-disks');
    assert.equal(await isOffered(), true);
    const plan = await planFor(site, moveGuests);
    assert.deepEqual([...new Set(plan.guests.map(({ status }) => status))], ['blocked']);
    await site.run(15_000);
    assert.equal(await isOffered(), false);
  });

  it('leaves a guest to HA after a power loss', async () => {
    await open([powerOff(2), wait(30_000)]);
    const plan = await planFor(site, moveGuests);
    assert.deepEqual([guestOf(plan, 102).status, guestOf(plan, 105).status], ['standby', 'ready']);
    const started = await startPlan(site, plan);
    pasteBlock(started);
    assert.equal(nodeOf(site, 102), lostNode);
    assert.equal((await finishRecovery(site, started)).state, 'succeeded');
    assert.ok(isRunning(105));
  });

  it('moves a stopped guest without starting it', async () => {
    await open([operate(105, 'status/shutdown'), wait(5 * minuteMs), freezeLastNode]);
    const started = await begin({ only: [105] });
    await site.run(10_000);
    pasteBlock(started);
    assert.equal((await finishRecovery(site, started)).state, 'succeeded');
    assert.deepEqual([nodeOf(site, 105) === lostNode, isRunning(105)], [false, false]);
  });

  it('keeps a frozen guest off if the user chooses that', async () => {
    await open();
    const started = await begin({ guests: [{ vmid: 102, start: false }] });
    pasteBlock(started);
    assert.equal((await finishRecovery(site, started)).state, 'succeeded');
    assert.deepEqual([isRunning(102), haState()], [false, 'stopped']);
  });

  describe('an HA guest that is stopped', () => {
    const stop: Step = [
      (site) => site.operatorApi.write('PUT', '/cluster/ha/resources/vm:102', { state: 'stopped' }),
      wait(minuteMs),
    ];

    for (const start of [false, true])
      it(`is moved${start ? ' and started' : ''} if its node has failed in maintenance mode`, async () => {
        await open([stop, enterMaintenance(2), wait(minuteMs), powerOff(2), wait(6 * minuteMs)]);
        assert.equal(nodeOf(site, 102), lostNode);
        const started = await begin({ guests: [{ vmid: 102, start }] });
        pasteBlock(started);
        const run = await finishRecovery(site, started);
        await site.run(minuteMs);
        assert.deepEqual(
          [run.state, isRunning(102), haState()],
          ['succeeded', start, start ? 'started' : 'stopped'],
        );
        assert.notEqual(nodeOf(site, 102), lostNode);
      });

    it('is left to HA otherwise', async () => {
      await open([stop, powerOff(2), wait(30_000)]);
      assert.equal(guestOf(await planFor(site, moveGuests), 102).status, 'standby');
      await site.run(6 * minuteMs);
      assert.notEqual(nodeOf(site, 102), lostNode);
    });
  });

  const bindings = {
    'a local disk': ['scsi1', 'local:105/vm-105-disk-1.qcow2,size=1G', 'not_movable'],
    'a local EFI disk': ['efidisk0', 'local:105/vm-105-disk-1.qcow2,size=1M', 'not_movable'],
    'a USB device': ['usb0', 'host=1234:5678', 'not_movable'],
    'a disk that is gone': ['scsi1', 'nas:105/vm-105-disk-9.qcow2,size=1G', 'disk_missing'],
    'an image that no node has': ['ide2', 'local:iso/gone.iso,media=cdrom', 'iso_missing'],
    'a bridge that only its node has': ['net1', 'virtio=BC:24:11:00:00:09,bridge=vmbr9', 'bridge_unknown'],
  } as const;
  for (const [title, [key, value, code]] of Object.entries(bindings))
    it(`excludes a guest with ${title}`, async () => {
      await open([powerOff(2), wait(30_000)], () => {
        site.guest(105).config.set(key, value).set('bios', 'ovmf');
        site.actualState.bridgeNodes.set('vmbr9', [lostNode]);
      });
      const plan = await planFor(site, moveGuests);
      assert.equal(guestOf(plan, 105).status, 'blocked');
      assert.ok(codesOf(plan, 105).includes(code), codesOf(plan, 105).join());
    });

  it('excludes a guest whose configuration was never read', async () => {
    site = new Site();
    await perform(site, [powerOff(2), wait(minuteMs), watchSite]);
    const plan = await planFor(site, moveGuests);
    assert.equal(guestOf(plan, 105).is_moved, undefined);
    assert.ok(codesOf(plan, 105).includes('not_movable'));
  });

  it('restores a guest with local disks, and does not lead with that', async () => {
    await open(freezeLastNode, [], { storage: 'local-zfs', guests: 6 });
    assert.equal((await alarm()).nextStep === nodeAlarmMessages.recoverNextStep(), false);
    assert.ok(codesOf(await planFor(site, moveGuests), 102).includes('ha_holds_guest'));
    assert.partialDeepStrictEqual(guestOf(await planFor(site, moveGuests), 105), {
      status: 'ready',
      start: true,
    });
  });

  it('moves one guest and restores another in the same run', async () => {
    await open();
    const [backup] = guestOf(await planFor(site, { ...moveGuests, use_shared_disks: false }), 105).backups;
    const started = await begin({ guests: [{ vmid: 105, backup: backup?.volume }] });
    pasteBlock(started);
    const run = await finishRecovery(site, started);
    assert.deepEqual([isRunning(guestOf(run, 105).new_vmid ?? 0), nodeOf(site, 105)], [true, lostNode]);
    assertBack();

    const again = await planFor(site, moveGuests);
    assert.deepEqual(
      again.guests.map(({ vmid, status }) => [vmid, status]),
      [[105, 'recovered']],
      'its copy runs',
    );
  });

  it('keeps the original of a restored guest off with the same block', async () => {
    await open(freezeLastNode, () => {
      site.guest(105).config.set('onboot', '1');
      site.guest(105).onboot = true;
    });
    const [backup] = guestOf(await planFor(site, { ...moveGuests, use_shared_disks: false }), 105).backups;
    const choices = { ...moveGuests, guests: [{ vmid: 105, backup: backup?.volume }] };
    const codes = async (changes = {}, isDrill = false) =>
      codesOf(await planFor(site, { ...choices, ...changes }, isDrill), 105).filter((code) =>
        code.startsWith('original_'),
      );
    assert.deepEqual(
      [await codes(), await codes({ only: [105] }), await codes({}, true)],
      [['original_kept_off'], ['original_starts_at_boot'], []],
    );
    const started = await begin(choices);
    pasteBlock(started);
    assert.equal((await finishRecovery(site, started)).state, 'succeeded');
    await perform(site, [powerOn(2), wait(4 * minuteMs)]);
    assert.equal(isRunning(105), false);
  });

  /** The lost node also has VM 108 and CT 111, which is first in the start order. */
  describe('of a node that may still run', () => {
    const choices = { ...moveGuests, only: [105, 111] };
    beforeEach(() =>
      open([powerOff(2), wait(4 * minuteMs)], () => site.guest(111).config.set('startup', 'order=1'), {
        guests: 12,
      }),
    );
    function changeDisks(vmid: number, changes: { ctime?: number; isLocked?: boolean }): void {
      const { volumes } = site.actualState;
      for (const volume of [...volumes.all])
        if (volume.vmid === vmid && volume.backup === undefined) volumes.put({ ...volume, ...changes });
    }
    const write = (vmid: number, skewMs = 0) =>
      changeDisks(vmid, { ctime: Math.floor((site.clock.now() + skewMs) / 1000) });
    const blockers = async (changes = {}) =>
      (await planFor(site, { ...choices, ...changes })).blockers.map(({ code }) => code);

    it('refuses while any of its disks is being written, until a minute after the last write', async () => {
      let isWriting = true;
      const writer = (async () => {
        for (; isWriting; await delay(site.clock, 3_000)) write(111);
      })();
      assert.deepEqual(await blockers({ only: [105] }), ['disk_in_use']);
      isWriting = false;
      await site.waitFor(writer);
      assert.deepEqual(await blockers(), ['disk_in_use']);
      await site.run(70_000);
      assert.deepEqual(await blockers(), []);
    });

    it("refuses a write between the plan and its confirmation, although the storage's clock is behind", async () => {
      write(105, -60 * minuteMs);
      const plan = await planFor(site, choices);
      assert.deepEqual(plan.blockers, []);
      write(105, -59 * minuteMs);
      await assert.rejects(startPlan(site, plan), /disk_in_use/);
    });

    it("asks only for the phrase if the disks are idle, although the storage's clock is ahead", async () => {
      write(105);
      write(111, 60 * minuteMs);
      const plan = await planFor(site, choices);
      assert.deepEqual([plan.blockers, plan.confirmation?.phrase], [[], `${lostNode} is off`]);
    });

    for (const [title, stage, expected] of [
      [
        'starts no container if the disk of a VM is locked',
        () => changeDisks(105, { isLocked: true }),
        [false, false],
      ],
      [
        'starts the container if the VM fails for another reason',
        () => site.guest(105).config.set('ide2', 'local:iso/gone.iso,media=cdrom'),
        [false, true],
      ],
      ['starts both if the disk is free', () => undefined, [true, true]],
    ] as const)
      it(title, async () => {
        const started = await begin(choices);
        pasteBlock(started);
        stage();
        await finishRecovery(site, started);
        assert.deepEqual([isRunning(105), isRunning(111)], expected);
      });
  });

  it('pauses while the block is not pasted, and continues when it is resumed', async () => {
    await open();
    const paused = await finishRecovery(site, await begin());
    assert.equal(paused.state, 'paused');
    pasteBlock(paused);
    await site.request('POST', `/intent/runs/${paused.run_uuid}/resume`);
    assert.equal((await finishRecovery(site, paused)).state, 'succeeded');
    assertBack();
  });

  it('ends the wait when the node returns, and then refuses the block', async () => {
    await open();
    const started = await begin();
    await perform(site, [powerOn(2), wait(3 * minuteMs)]);
    assert.equal((await finishRecovery(site, started)).state, 'failed');
    assert.ok(pasteBlock(started).output.includes(moveBlockMessages.isMember({ node: lostNode })));
    assert.deepEqual([nodeOf(site, 102), nodeOf(site, 105), haState()], [lostNode, lostNode, 'started']);
  });

  // Proxmox VE 9.2 logs "service 'vm:102' not on this node" twice, and gives up.
  it('leaves a moved guest in the error state if its node returns before any run has unfrozen it', async () => {
    await open();
    moveConfiguration(site.actualState, 102, 'sim-n02');
    await perform(site, powerOn(2));
    await site.clock.advance(5 * minuteMs);
    const { alarms } = await site.request<{ alarms: { kind: string }[] }>('GET', '/fleet/alarms');
    assert.deepEqual([isRunning(102), alarms.some(({ kind }) => kind === 'resourceError')], [false, true]);
  });

  it('starts nothing if the node responds after the move', async () => {
    await open(freezeLastNode, [], { addressing: 'everyNode' });
    const started = await begin();
    await site.request('POST', `/intent/runs/${started.run_uuid}/pause`);
    await site.run(5_000);
    pasteBlock(started);
    await perform(site, [isolate(2), powerOn(2), wait(3 * minuteMs)]);
    await site.request('POST', `/intent/runs/${started.run_uuid}/resume`);
    assert.equal((await finishRecovery(site, started)).state, 'failed');
    assert.deepEqual([isRunning(102), isRunning(105), haState()], [false, false, 'started']);
  });

  it('refuses every start of a moved guest until a node that was never off has rebooted', async () => {
    await open([isolate(2), wait(3 * minuteMs)]);
    const started = await begin({ only: [105], guests: [{ vmid: 105, start: false }] });
    moveConfiguration(site.actualState, 105, 'sim-n02');
    await finishRecovery(site, started);
    await perform(site, [reconnect(2), wait(minuteMs)]);
    const start = checkStep({ verb: 'start', vmid: 105 });
    assert.equal((await start(site)).code, 'other_copy_active');
    await perform(site, [powerOff(2), wait(minuteMs), powerOn(2), wait(3 * minuteMs)]);
    assert.equal((await start(site)).code, null);
  });

  const outageEndsInHarm = () =>
    site.sent
      .filter(({ change, incident }) => change === 'resolved' && incident.alarm.kind === 'nodeLost')
      .map(({ harm }) => harm !== undefined);

  it('reports a node that rejoins without a reboot while its moved guest runs elsewhere', async () => {
    const duplicated = () =>
      site.aggregator.alarms
        .all()
        .flatMap(({ kind, guests }) => (kind === 'guestDuplicated' ? guests.map(({ vmid }) => vmid) : []));
    await open([isolate(2), wait(3 * minuteMs)]);
    const started = await begin({ only: [105] });
    moveConfiguration(site.actualState, 105, 'sim-n02');
    await finishRecovery(site, started);
    await perform(site, [reconnect(2), wait(3 * minuteMs)]);
    assert.deepEqual(duplicated(), [105]);
    assert.deepEqual(outageEndsInHarm(), [true]);
    await perform(site, [crash(105), wait(2 * minuteMs)]);
    const { remedies = [] } = site.aggregator.alarms.all().find(({ kind }) => kind === 'guestStopped') ?? {};
    assert.notEqual(remedies.find(({ verb }) => verb === 'start')?.advice, undefined);
    await site.start();
    await site.run(minuteMs);
    assert.deepEqual(duplicated(), [105]);
    await perform(site, [powerOff(2), wait(minuteMs), powerOn(2), wait(3 * minuteMs)]);
    assert.deepEqual(duplicated(), []);
  });

  it('reports no duplicate for a node that returns with a boot', async () => {
    await open();
    const started = await begin();
    pasteBlock(started);
    await finishRecovery(site, started);
    await perform(site, powerOn(2));
    for (let elapsedMs = 0; elapsedMs < 5 * minuteMs; elapsedMs += 10_000) {
      await site.run(10_000);
      assert.ok(site.aggregator.alarms.all().every(({ kind }) => kind !== 'guestDuplicated'));
    }
    assert.deepEqual(outageEndsInHarm(), [false]);
  });

  it('restores the HA state if the node boots and rejoins while HA ignores the guest', async () => {
    await open();
    const started = await begin({ only: [102] });
    pasteBlock(started);
    await untilIgnored();
    await site.stop();
    await perform(site, [powerOn(2), wait(3 * minuteMs)]);
    await site.start();
    await site.clock.advance(4 * minuteMs);
    assertBack();
  });

  const interruptions: Record<string, (run: RecoveryProgress) => Promise<unknown>> = {
    'a cancellation': ({ run_uuid: uuid }) => site.request('POST', `/intent/runs/${uuid}/cancel`),
    'a restart of the aggregator': () => site.start(),
    'a stop of the aggregator that pauses the run': async () => {
      await site.stop();
      await site.run(10 * minuteMs);
      await site.start();
    },
    'a short loss of the API': async () => {
      site.faults.set({ kind: '500', path: '/cluster/ha' });
      await site.run(2 * minuteMs);
      site.faults.set({ kind: 'none' });
    },
  };
  for (const [title, interrupt] of Object.entries(interruptions))
    it(`restores the HA state after ${title}`, async () => {
      await open();
      const started = await begin({ only: [102] });
      pasteBlock(started);
      await untilIgnored();
      await interrupt(started);
      await site.clock.advance(4 * minuteMs);
      assertBack();
    });

  it('restores the HA state after a failed start', async () => {
    await open();
    const started = await begin({ only: [102] });
    pasteBlock(started);
    site.guest(102).config.set('ide2', 'local:iso/gone.iso,media=cdrom');
    assert.deepEqual([(await finishRecovery(site, started)).state, haState()], ['failed', 'started']);
  });
});
