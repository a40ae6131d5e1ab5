import assert from 'node:assert/strict';
import { WorldProbe } from './support/worldProbe.ts';

describe('simulated HA over time', () => {
  let probe: WorldProbe;
  beforeEach(() => {
    probe = new WorldProbe();
  });
  afterEach(() => probe.dispose());

  const power = (cluster: string, node: string, on: boolean): void =>
    probe.world.command(cluster, (behavior, nowMs) => behavior.setNodePower(node, on, nowMs));
  const isolate = (cluster: string, node: string, isolated: boolean): void =>
    probe.world.command(cluster, (behavior, nowMs) => behavior.setNodeIsolated(node, isolated, nowMs));

  describe('when a node loses power', () => {
    beforeEach(async () => {
      await probe.advanceSeconds(15);
      power('prod', 'px-05', false);
    });

    const since = (condition: () => boolean): Promise<number> => probe.secondsUntil(200, condition);

    it('it leaves the membership within seconds, and the next manager cycle marks it unknown', async () => {
      const offline = await since(() => probe.resource('prod', 'px-01', 'node/px-05').status === 'offline');
      assert.ok(offline >= 8 && offline <= 9, `offline after ${offline} s`);
      await probe.advanceSeconds(11);
      assert.equal(probe.nodeStatus('prod')['px-05'], 'unknown');
      assert.equal(probe.resource('prod', 'px-01', 'node/px-05').hastate, 'unknown');
    });

    it('its LRM is reported as dead after 30 seconds', async () => {
      const row = (): string => String(probe.haRow('prod', 'px-01', 'lrm:px-05').status);
      const dead = await since(() => row().includes('old timestamp - dead?'));
      assert.ok(dead >= 20 && dead <= 31, `dead after ${dead} s`);
      assert.match(
        row(),
        /^px-05 \(old timestamp - dead\?, watchdog standby, \w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d \d{4}\)$/,
      );
    });

    it('its services are fenced after a minute and recovered after two', async () => {
      const state = (): unknown => probe.haRow('prod', 'px-01', 'service:vm:1031').crm_state;
      const fenced = await since(() => state() === 'fence');
      // Fencing starts a minute after the master last saw the node, which is up to ten seconds before it failed.
      assert.ok(fenced >= 50 && fenced <= 75, `fenced after ${fenced} s`);
      assert.equal(probe.nodeStatus('prod')['px-05'], 'fence');
      const recovered = fenced + (await since(() => state() === 'started'));
      assert.ok(recovered >= 110 && recovered <= 135, `recovered after ${recovered} s`);
      const row = probe.haRow('prod', 'px-01', 'service:vm:1031');
      assert.notEqual(row.node, 'px-05');
      assert.equal(row.state, 'starting');
      assert.equal(probe.nodeStatus('prod')['px-05'], 'unknown');
      await probe.advanceSeconds(20);
      assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1031').state, 'started');
      assert.equal(probe.resource('prod', 'px-01', 'qemu/1031').status, 'running');
    });

    it('a resource with a strict rule and no other node stays in recovery until its node is back', async () => {
      await probe.advanceSeconds(200);
      assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1040').state, 'recovery');
      power('prod', 'px-05', true);
      await probe.advanceSeconds(90);
      const row = probe.haRow('prod', 'px-01', 'service:vm:1040');
      assert.equal(row.state, 'started');
      assert.equal(row.node, 'px-05');
    });

    it('resources with anti-affinity never share a node', async () => {
      power('prod', 'px-03', false);
      await probe.advanceSeconds(200);
      const nodes = [1001, 1002, 1003].map((vmid) => probe.haRow('prod', 'px-01', `service:vm:${vmid}`).node);
      assert.equal(new Set(nodes).size, 3, nodes.join());
    });

    it('its non-HA guests keep their last status for five minutes, then become unknown without a name or metrics', async () => {
      await probe.advanceSeconds(280);
      const before = probe.resource('prod', 'px-01', 'qemu/1061');
      assert.equal(before.status, 'running');
      assert.equal(before.name, 'ci-runner-2');
      await probe.advanceSeconds(30);
      assert.deepEqual(probe.resource('prod', 'px-01', 'qemu/1061'), {
        id: 'qemu/1061',
        vmid: 1061,
        node: 'px-05',
        type: 'qemu',
        status: 'unknown',
        pool: 'infra',
        tags: 'ci',
        uid: before.uid,
        rtime: before.rtime,
      });
      assert.deepEqual(probe.resource('prod', 'px-01', 'node/px-05'), {
        id: 'node/px-05',
        node: 'px-05',
        type: 'node',
        status: 'offline',
        hastate: 'unknown',
      });
    });

    it('its non-HA guests start again when it is back', async () => {
      await probe.advanceSeconds(30);
      power('prod', 'px-05', true);
      await probe.advanceSeconds(60);
      const guest = probe.resource('prod', 'px-01', 'qemu/1061');
      assert.equal(guest.status, 'running');
      assert.ok(Number(guest.uptime) < 60);
    });
  });

  it('it is fenced normally even right after the simulation starts', async () => {
    await probe.advanceSeconds(1);
    power('prod', 'px-05', false);
    const view = (): unknown => probe.nodeStatus('prod')['px-05'];
    await probe.secondsUntil(90, () => view() === 'fence');
    const fenced = await probe.secondsUntil(120, () => view() !== 'fence');
    assert.ok(fenced >= 40, `in the fence for ${fenced} s`);
  });

  it('a failed master is replaced after two minutes, and the new one waits a minute before fencing', async () => {
    await probe.advanceSeconds(5);
    power('lab', 'pve2', false);
    const master = (): unknown => probe.haRow('lab', 'pve1', 'master').node;
    const replaced = await probe.secondsUntil(200, () => master() !== 'pve2');
    assert.ok(replaced >= 110 && replaced <= 135, `replaced after ${replaced} s`);
    const moved =
      replaced +
      (await probe.secondsUntil(200, () => probe.haRow('lab', 'pve1', 'service:vm:102').node !== 'pve2'));
    assert.ok(moved >= 170 && moved <= 200, `recovered after ${moved} s`);
  });

  it('a resource fails back to its preferred node unless nofailback is set', async () => {
    await probe.advanceSeconds(5);
    power('lab', 'pve1', false);
    await probe.advanceSeconds(200);
    assert.equal(probe.haRow('lab', 'pve2', 'service:vm:101').node, 'pve2');
    assert.equal(probe.haRow('lab', 'pve2', 'service:vm:103').node, 'pve2');
    power('lab', 'pve1', true);
    await probe.advanceSeconds(150);
    assert.equal(probe.haRow('lab', 'pve2', 'service:vm:101').node, 'pve1');
    assert.equal(probe.haRow('lab', 'pve2', 'service:vm:103').node, 'pve2');
  });

  describe('when a node is isolated', () => {
    beforeEach(async () => {
      await probe.advanceSeconds(5);
      isolate('lab', 'pve1', true);
    });

    it('it reports its last known state without quorum while the others continue', async () => {
      await probe.advanceSeconds(45);
      const minority = probe.rows('lab', 'pve1', '/cluster/ha/status/current');
      assert.deepEqual(minority[0], {
        id: 'quorum',
        type: 'quorum',
        node: 'pve1',
        status: "No quorum on node 'pve1'!",
        quorate: 0,
      });
      for (const row of minority.filter(({ type }) => type === 'master' || type === 'lrm')) {
        assert.match(String(row.status), /old timestamp - dead\?/);
      }
      const online = probe.rows('lab', 'pve1', '/cluster/status').filter((row) => row.online === 1);
      assert.deepEqual(
        online.map((row) => row.name),
        ['pve1'],
      );
      assert.equal(probe.haRow('lab', 'pve2', 'quorum').quorate, 1);
      assert.match(String(probe.haRow('lab', 'pve2', 'master').status), /^pve2 \(active, /);
      const seen = probe.rows('lab', 'pve2', '/cluster/status').filter((row) => row.online === 1);
      assert.deepEqual(seen.map((row) => row.name).sort(), ['pve2', 'pve3']);
    });

    it('its watchdog resets it after a minute, and its rows do not change until it is back', async () => {
      await probe.advanceSeconds(65);
      assert.equal(probe.world.cluster('lab').world.nodes.get('pve1')?.power, 'booting');
      await probe.advanceSeconds(200);
      assert.equal(probe.haRow('lab', 'pve1', 'service:vm:101').node, 'pve1');
      assert.equal(probe.haRow('lab', 'pve2', 'service:vm:101').node, 'pve2');
      isolate('lab', 'pve1', false);
      await probe.advanceSeconds(3);
      assert.equal(probe.haRow('lab', 'pve1', 'quorum').quorate, 1);
      assert.equal(probe.haRow('lab', 'pve1', 'service:vm:101').node, 'pve2');
    });
  });

  it('HA stops acting without a majority and resumes when the majority is back', async () => {
    await probe.advanceSeconds(5);
    power('lab', 'pve2', false);
    power('lab', 'pve3', false);
    await probe.advanceSeconds(50);
    assert.equal(probe.haRow('lab', 'pve1', 'quorum').quorate, 0);
    assert.equal(
      probe.rows('lab', 'pve1', '/cluster/status').find((row) => row.type === 'cluster')?.quorate,
      0,
    );
    assert.match(String(probe.haRow('lab', 'pve1', 'lrm:pve1').status), /old timestamp - dead\?/);
    await probe.advanceSeconds(300);
    assert.equal(probe.haRow('lab', 'pve1', 'service:ct:201').state, 'started');
    power('lab', 'pve2', true);
    await probe.advanceSeconds(120);
    assert.equal(probe.haRow('lab', 'pve1', 'quorum').quorate, 1);
    assert.match(String(probe.haRow('lab', 'pve1', 'lrm:pve2').status), /^pve2 \(active, /);
  });

  it('a quorum device keeps half of the nodes quorate', async () => {
    const prod = (run: () => void): void => run();
    prod(() => probe.world.command('prod', (behavior, nowMs) => behavior.setQdevice('connected', nowMs)));
    for (const node of ['px-02', 'px-03', 'px-04', 'px-05']) power('prod', node, false);
    await probe.advanceSeconds(10);
    assert.equal(probe.haRow('prod', 'px-01', 'quorum').quorate, 1);
    probe.world.command('prod', (behavior, nowMs) => behavior.setQdevice('disconnected', nowMs));
    await probe.advanceSeconds(2);
    assert.equal(probe.haRow('prod', 'px-01', 'quorum').quorate, 0);
  });

  it('a request for maintenance mode is reported as queued until the manager has read it', async () => {
    const flagsOf = (node: string): unknown[] => {
      const row = probe.haRow('prod', 'px-01', `lrm:${node}`);
      return [row['maintenance-request-queued'], row['maintenance-requested']];
    };
    probe.world.command('prod', (behavior, nowMs) => behavior.setNodeMaintenance('px-03', true, nowMs));
    assert.deepEqual(flagsOf('px-03'), [1, 0]);
    assert.deepEqual(flagsOf('px-04'), [0, 0]);
    await probe.advanceSeconds(15);
    assert.deepEqual(flagsOf('px-03'), [0, 1]);
  });

  it('maintenance moves started guests away and brings them back', async () => {
    await probe.advanceSeconds(5);
    probe.world.command('prod', (behavior, nowMs) => behavior.setNodeMaintenance('px-04', true, nowMs));
    await probe.advanceSeconds(120);
    assert.equal(probe.nodeStatus('prod')['px-04'], 'maintenance');
    assert.match(
      String(probe.haRow('prod', 'px-01', 'lrm:px-04').status),
      /^px-04 \(maintenance mode, watchdog active, /,
    );
    const service = probe.haRow('prod', 'px-01', 'service:vm:1020');
    assert.notEqual(service.node, 'px-04');
    assert.equal(service.state, 'started');
    assert.equal(probe.haRow('prod', 'px-01', 'service:ct:2010').node, service.node, 'kept together');
    assert.notEqual(probe.haRow('prod', 'px-01', 'service:vm:1021').node, 'px-04');
    probe.world.command('prod', (behavior, nowMs) => behavior.setNodeMaintenance('px-04', false, nowMs));
    await probe.advanceSeconds(120);
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1021').node, 'px-04');
    // Two resources with positive affinity cannot move separately, so they do not return.
    for (const sid of ['vm:1020', 'ct:2010'])
      assert.equal(probe.haRow('prod', 'px-01', `service:${sid}`).node, service.node);
  });

  it('disarming freezes services, releases every watchdog and prevents fencing', async () => {
    await probe.advanceSeconds(5);
    probe.world.command('prod', (behavior, nowMs) => behavior.disarm('freeze', nowMs));
    await probe.advanceSeconds(8);
    assert.equal(probe.haRow('prod', 'px-01', 'fencing')['armed-state'], 'disarming');
    await probe.advanceSeconds(20);
    const fencing = probe.haRow('prod', 'px-01', 'fencing');
    assert.equal(fencing['armed-state'], 'disarmed');
    assert.equal(fencing.resource_mode, 'freeze');
    assert.equal(fencing.status, 'disarmed, resource mode: freeze (CRM watchdog released)');
    power('prod', 'px-05', false);
    await probe.advanceSeconds(200);
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1031').crm_state, 'freeze');
    power('prod', 'px-05', true);
    await probe.advanceSeconds(60);
    probe.world.command('prod', (behavior, nowMs) => behavior.arm(nowMs));
    await probe.advanceSeconds(60);
    assert.equal(probe.haRow('prod', 'px-01', 'fencing')['armed-state'], 'armed');
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1031').state, 'started');
  });

  it('disarming with mode ignore changes only the verbose state', async () => {
    await probe.advanceSeconds(5);
    probe.world.command('prod', (behavior, nowMs) => behavior.disarm('ignore', nowMs));
    await probe.advanceSeconds(30);
    const row = probe.haRow('prod', 'px-01', 'service:vm:1031');
    assert.equal(row.state, 'ignore');
    assert.equal(row.crm_state, 'started');
  });

  it('the error state can be left only by requesting disabled', async () => {
    await probe.advanceSeconds(5);
    const set = (change: Parameters<ReturnType<typeof behaviourOf>['setHaResource']>[1]): void =>
      probe.world.command('prod', (behavior, nowMs) => behavior.setHaResource('vm:1030', change, nowMs));
    const behaviourOf = () => probe.world.cluster('prod').behavior;
    set({ crmState: 'error' });
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1030').state, 'error');
    set({ state: 'stopped' });
    await probe.advanceSeconds(30);
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1030').state, 'error');
    set({ state: 'disabled' });
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1030').state, 'clearing error flag');
    await probe.advanceSeconds(15);
    assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1030').state, 'disabled');
    await probe.advanceSeconds(15);
    assert.equal(probe.resource('prod', 'px-01', 'qemu/1030').status, 'stopped');
  });

  describe('migration', () => {
    const migrate = (vmid: number, target: string): void =>
      probe.world.command('prod', (behavior, nowMs) => behavior.migrateGuest(vmid, target, nowMs));

    it('of an HA-managed VM goes from started through migrate to started without stopping the VM', async () => {
      await probe.advanceSeconds(5);
      migrate(1021, 'px-05');
      const path = '/cluster/ha/status/current';
      const seen: string[] = [];
      let flippedBefore = false;
      for (let second = 0; second < 70; second += 1) {
        await probe.advanceSeconds(1);
        const service = probe.rows('prod', 'px-01', path).find((row) => row.sid === 'vm:1021');
        const text = `${service?.crm_state}@${service?.node}`;
        if (seen.at(-1) !== text) seen.push(text);
        const guest = probe.resource('prod', 'px-01', 'qemu/1021');
        assert.equal(guest.status, 'running');
        if (guest.node === 'px-05' && guest.hastate === 'migrate') flippedBefore = true;
      }
      assert.deepEqual(seen, ['started@px-04', 'migrate@px-04', 'started@px-05']);
      assert.ok(flippedBefore, 'the configuration changes node before the state leaves migrate');
      const tasks = probe.rows('prod', 'px-01', '/nodes/px-04/tasks?vmid=1021&limit=5');
      assert.deepEqual(
        tasks.slice(0, 2).map((task) => [task.type, task.status]),
        [
          ['qmigrate', 'OK'],
          ['hamigrate', 'OK'],
        ],
      );
      assert.match(
        String(tasks[0]?.upid),
        /^UPID:px-04:[0-9A-F]{8}:[0-9A-F]{8}:[0-9A-F]{8}:qmigrate:1021:root@pam:$/,
      );
    });

    it('of a managed container is a relocation with stop and start', async () => {
      await probe.advanceSeconds(5);
      migrate(2011, 'px-03');
      await probe.advanceSeconds(21);
      assert.equal(probe.haRow('prod', 'px-01', 'service:ct:2011').crm_state, 'relocate');
      assert.equal(probe.resource('prod', 'px-01', 'lxc/2011').status, 'stopped');
      await probe.advanceSeconds(60);
      assert.equal(probe.haRow('prod', 'px-01', 'service:ct:2011').state, 'started');
      assert.equal(probe.resource('prod', 'px-01', 'lxc/2011').node, 'px-03');
      assert.equal(probe.resource('prod', 'px-01', 'lxc/2011').status, 'running');
    });

    it('takes 15 to 30 seconds and is listed as running meanwhile', async () => {
      await probe.advanceSeconds(5);
      migrate(1060, 'px-01');
      await probe.advanceSeconds(2);
      const active = probe.rows('prod', 'px-01', '/nodes/px-04/tasks?source=active');
      assert.deepEqual(
        active.map((task) => [task.type, task.id, task.status]),
        [['qmigrate', '1060', 'RUNNING']],
      );
      const upid = encodeURIComponent(String(active[0]?.upid));
      assert.equal(
        (probe.get('prod', 'px-01', `/nodes/px-04/tasks/${upid}/status`) as { status: string }).status,
        'running',
      );
      const took =
        2 +
        (await probe.secondsUntil(40, () => probe.resource('prod', 'px-01', 'qemu/1060').node === 'px-01'));
      assert.ok(took >= 15 && took <= 31, `took ${took} s`);
      const done = probe.get('prod', 'px-01', `/nodes/px-04/tasks/${upid}/status`) as Record<string, string>;
      assert.equal(done.status, 'stopped');
      assert.equal(done.exitstatus, 'OK');
      const log = probe.rows('prod', 'px-01', `/nodes/px-04/tasks/${upid}/log`);
      assert.equal(log.at(-1)?.t, 'TASK OK');
    });

    it('to the node of a keep-apart partner is dropped by the manager', async () => {
      await probe.advanceSeconds(5);
      migrate(1001, 'px-02');
      await probe.advanceSeconds(60);
      assert.equal(probe.haRow('prod', 'px-01', 'service:vm:1001').node, 'px-01');
    });
  });

  it('load varies over time, and a metrics series ends near the current value', async () => {
    await probe.advanceSeconds(10);
    const first = Number(probe.resource('prod', 'px-01', 'qemu/1010').cpu);
    await probe.advanceSeconds(300);
    const status = probe.get('prod', 'px-01', '/nodes/px-01/qemu/1010/status/current') as {
      cpu: number;
      mem: number;
    };
    assert.notEqual(status.cpu, first);
    const series = probe.rows('prod', 'px-01', '/nodes/px-01/qemu/1010/rrddata?timeframe=hour&cf=AVERAGE');
    const last = series.at(-1) as { cpu: number; mem: number; time: number };
    assert.ok(Math.abs(last.mem - status.mem) / status.mem < 0.05);
    assert.ok(probe.clock.now() / 1000 - last.time < 60);
  });

  it('the same seed produces the same events', async () => {
    const other = new WorldProbe();
    await probe.advanceSeconds(40);
    await other.advanceSeconds(40);
    const path = '/cluster/resources';
    assert.deepEqual(probe.rows('prod', 'px-01', path), other.rows('prod', 'px-01', path));
    other.dispose();
  });
});
