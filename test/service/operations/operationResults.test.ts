import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import type { IntentRun, RunItem } from '../../../src/contract/intent/run.ts';
import type { StepCheck } from '../../../src/contract/operate/operationRoutes.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

/** Runs against `prod`, a Proxmox VE 9 cluster. */
describe('the result of an operation', () => {
  let service: IntentService;
  let nextVmid = 4_000;
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    await enableWrites(service, ['prod']);
  });
  afterEach(async () => {
    await admin('/tasks/faults/clear', {});
    await admin('/fault', { kind: 'none' });
    world().bridgeNodes.clear();
  });
  after(() => service.stop());

  const world = () => {
    const found = service.simulator.world.clusters.get('prod')?.world;
    assert.ok(found);
    return found;
  };
  const admin = (route: string, body: object) => service.admin(route, body, 'prod');
  const guest = (spec: object = {}) => {
    nextVmid += 1;
    return putGuest(world(), { vmid: nextVmid, node: 'px-01', storage: 'ceph-vm', ...spec });
  };
  const haGuest = async (spec: object = {}, state = 'started') => {
    const created = guest({ ...spec, status: state === 'started' ? 'running' : 'stopped' });
    const options = { state, max_restart: 0, max_relocate: 0 };
    assert.equal((await only({ verb: 'add_to_ha', vmid: created.vmid, options })).status, 'succeeded');
    return created;
  };
  const writes = () =>
    Object.entries(service.simulator.requests.get('prod')?.counts.byPath ?? {})
      .filter(([template]) => !template.startsWith('GET'))
      .reduce((sum, [, count]) => sum + count, 0);
  const begin = async (steps: readonly object[], more: object = {}) => {
    const uuid = randomUUID();
    const started = await service.request('mira', 'POST', '/operate', {
      run_uuid: uuid,
      cluster: 'prod',
      steps,
      ...more,
    });
    assert.equal(started.status, 202, started.text);
    const read = async () =>
      (await service.request('mira', 'GET', `/intent/runs/${uuid}`)).body as unknown as IntentRun;
    return {
      uuid,
      hasTask: () => eventually(read, ({ results }) => results[0]?.proxmox_upid != null),
      results: async () => (await eventually(read, ({ state }) => state === 'done')).results,
    };
  };
  const only = async (step: object): Promise<RunItem> => {
    const [item] = await (await begin([step])).results();
    assert.ok(item);
    return item;
  };
  const rejectionOf = async (step: object) => {
    const before = writes();
    const { status, reason, message } = await only(step);
    assert.deepEqual([status, writes()], ['failed', before], String(message));
    const checked = await service.request('mira', 'POST', '/operate/check', {
      cluster: 'prod',
      steps: [{ options: {}, ...step }],
    });
    // A check has not tried the step, so it gives only the cause.
    const cause = message?.replace(` ${changeServiceMessages.stepChangedNothing()}`, '');
    assert.deepEqual(checked.body.results, [{ verdict: 'refused', reason, message: cause }]);
    return reason;
  };

  for (const [operation, path, first, second] of [
    ['clone', 'clone', { name: 'first' }, { name: 'second' }],
    ['reset', 'status/reset', {}, {}],
  ] as const)
    it(`is not success for a second ${operation} that never reached Proxmox`, async () => {
      const { vmid } = guest();
      assert.equal((await only({ verb: operation, vmid, options: first })).status, 'succeeded');
      await admin('/fault', { kind: 'refuse', path: `/nodes/px-01/qemu/${vmid}/${path}` });
      const run = await begin([{ verb: operation, vmid, options: second }]);
      const [item] = await run.results();
      assert.deepEqual([item?.status, item?.proxmox_upid], ['outcome_unknown', null]);
    });

  it("keeps Proxmox's reason for a refusal right after a similar task", async () => {
    const { vmid } = guest();
    await only({ verb: 'clone', vmid, options: { name: 'earlier' } });
    await admin('/tasks/fault', { kind: 'refuse', vmid, error: 'storage is busy' });
    const item = await only({ verb: 'clone', vmid, options: { name: 'later' } });
    assert.deepEqual([item.status, item.proxmox_upid], ['failed', null]);
    assert.match(item.message ?? '', /storage is busy/);
  });

  it('gives concurrent clones different VMIDs', async () => {
    const names = ['twin-a', 'twin-b', 'twin-c'];
    const steps = names.map((name) => ({ verb: 'clone', vmid: guest().vmid, options: { name } }));
    const items = await (await begin(steps, { at_once: 3 })).results();
    assert.deepEqual(
      items.map(({ status }) => status),
      names.map(() => 'succeeded'),
    );
    assert.equal([...world().guests.values()].filter(({ name }) => names.includes(name)).length, 3);
  });

  for (const isManaged of [false, true])
    it(`is partly done when a moved ${isManaged ? 'HA ' : ''}container does not start`, async () => {
      const container = isManaged ? await haGuest({ type: 'lxc' }) : guest({ type: 'lxc' });
      // A bridge that the source lacks as well cannot be checked beforehand.
      world().bridgeNodes.set('vmbr0', []);
      const item = await only({ verb: 'migrate', vmid: container.vmid, options: { target: 'px-02' } });
      assert.deepEqual([item.status, item.outcome, container.status], ['failed', 'partly_done', 'stopped']);
      assert.match(item.message ?? '', /bridge 'vmbr0' does not exist/);
    });

  it('fails with the cause when HA cannot start a guest, and refuses more until it is recovered', async () => {
    const { vmid } = await haGuest({}, 'stopped');
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid, error: 'missing.iso does not exist' });
    const item = await only({ verb: 'start', vmid });
    assert.equal(item.status, 'failed');
    assert.match(item.message ?? '', /missing\.iso/);
    assert.equal(await rejectionOf({ verb: 'start', vmid }), 'ha_error');
    assert.equal(await rejectionOf({ verb: 'migrate', vmid, options: { target: 'px-02' } }), 'ha_error');
  });

  it('fails with the cause when a VM does not come back from a reboot', async () => {
    const { vmid } = guest();
    await admin('/tasks/fault', { kind: 'fail', type: 'qmstart', vmid, error: 'missing.iso does not exist' });
    const item = await only({ verb: 'reboot', vmid });
    assert.deepEqual([item.status, item.outcome], ['failed', 'partly_done']);
    assert.match(item.message ?? '', /missing\.iso/);
  });

  it('is canceled, not failed, for a migration that the user canceled', async () => {
    const { vmid } = guest();
    await admin('/tasks/fault', { kind: 'slow', type: 'qmigrate', vmid, factor: 10_000 });
    const run = await begin([{ verb: 'migrate', vmid, options: { target: 'px-02' } }]);
    await run.hasTask();
    await service.request('mira', 'POST', `/intent/runs/${run.uuid}/cancel`);
    assert.equal((await run.results())[0]?.status, 'cancelled');
    assert.equal(world().store.guestNodes.get(vmid), 'px-01');
  });

  it('names the backup limit of a storage, which a protected backup gets past', async () => {
    const { vmid } = guest();
    await admin('/storages/pbs/retention', { pruneBackups: 'keep-last=2' });
    await admin('/storages/pbs/backups', { vmid, days: 2 });
    assert.equal(await rejectionOf({ verb: 'backup', vmid, options: { storage: 'pbs' } }), 'backup_limit');
    const { body } = await service.request(
      'mira',
      'GET',
      `/operate/clusters/prod/guests/${vmid}/choices/backup/storage`,
    );
    const flagged = parseResponse(optionChoicesSchema, body).choices.filter(({ hasWarning }) => hasWarning);
    assert.deepEqual(
      flagged.map(({ value, unavailableReason }) => [value, unavailableReason]),
      [['pbs', null]],
    );
    const retained = await only({ verb: 'backup', vmid, options: { storage: 'pbs', protected: true } });
    assert.equal(retained.status, 'succeeded');
    Object.assign(world().volumes.storage('pbs')?.configuration ?? {}, {
      'max-protected-backups': 1,
      'prune-backups': 'keep-last=2,keep-daily=1',
    });
    assert.equal(
      await rejectionOf({ verb: 'backup', vmid, options: { storage: 'pbs', protected: true } }),
      'protected_backup_limit',
    );
    assert.equal((await only({ verb: 'backup', vmid, options: { storage: 'pbs' } })).status, 'succeeded');
  });

  for (const [backupCompression, expected] of [
    ['gzip', 'gzip'],
    ['0', 'zstd'],
  ])
    it(`is a ${expected} backup if the node's compression is ${backupCompression}`, async () => {
      Object.assign(world().nodes.get('px-01') ?? assert.fail(), { backupCompression });
      const result = await only({ verb: 'backup', vmid: guest().vmid, options: { storage: 'pbs' } });
      const task = [...world().tasks.all].find(({ upid }) => upid === result.proxmox_upid);
      assert.match(task?.log.join() ?? '', new RegExp(`--compress ${expected}`));
    });

  it('is success for a rule with any text as its comment, which Proxmox then has unchanged', async () => {
    const { vmid } = await haGuest();
    const rule = { type: 'node-affinity', nodes: [{ name: 'px-01' }], resources: [`vm:${vmid}`] };
    for (const [verb, comment] of [
      ['create_ha_rule', ' Zähler: a, b '],
      ['change_ha_rule', '5 € 木 😀, 50%41 of 100%'],
    ] as const) {
      assert.equal(
        (await only({ verb, name: 'counter', options: { ...rule, comment } })).status,
        'succeeded',
      );
      assert.equal(world().store.rules.get('counter')?.comment, comment.trim());
    }
  });

  it('can be checked before its options are chosen', async () => {
    const free = guest();
    const locked = guest();
    locked.lock = 'backup';
    const steps = [free, locked].map(({ vmid }) => ({ verb: 'migrate', vmid }));
    const { body } = await service.request('mira', 'POST', '/operate/check', { cluster: 'prod', steps });
    assert.deepEqual(
      (body.results as unknown as StepCheck[]).map(({ reason }) => reason),
      [null, 'guest_locked'],
    );
  });

  describe('is a rejection, with nothing sent,', () => {
    it('for a comment of an HA resource that would corrupt those of the others', async () => {
      const options = { comment: '5 €' };
      assert.equal(await rejectionOf({ verb: 'add_to_ha', vmid: guest().vmid, options }), 'comment_invalid');
      const { vmid } = await haGuest();
      assert.equal(await rejectionOf({ verb: 'change_ha_resource', vmid, options }), 'comment_invalid');
    });

    it('for a clone of a running container', async () => {
      const step = { verb: 'clone', vmid: guest({ type: 'lxc' }).vmid, options: { name: 'copy' } };
      assert.equal(await rejectionOf(step), 'guest_running');
    });

    it('for a reserved snapshot name', async () => {
      for (const [type, name] of [
        ['qemu', 'Pending'],
        ['lxc', 'vzdump'],
      ])
        assert.equal(
          await rejectionOf({ verb: 'snapshot', vmid: guest({ type }).vmid, options: { name } }),
          'name_reserved',
        );
    });

    it("for a disk move that would delete another guest's volume", async () => {
      const owner = guest();
      const user = guest();
      user.config.set('scsi1', owner.config.get('scsi0') ?? '');
      const step = { verb: 'move_disk', vmid: user.vmid, options: { disk: 'scsi1', storage: 'local-zfs' } };
      assert.equal(await rejectionOf(step), 'disk_shared');
      const options = { ...step.options, disk: 'scsi0' };
      assert.equal(await rejectionOf({ ...step, vmid: owner.vmid, options }), 'disk_shared');
    });

    it('for an HA guest while HA is frozen', async () => {
      const { vmid } = await haGuest();
      await only({ verb: 'disarm_ha', options: { mode: 'freeze' } });
      for (const step of [
        { verb: 'shutdown' },
        { verb: 'stop' },
        { verb: 'migrate', options: { target: 'px-02' } },
      ])
        assert.equal(await rejectionOf({ ...step, vmid }), 'ha_disarmed');
      assert.equal((await only({ verb: 'shutdown', vmid: guest().vmid })).status, 'succeeded');
      await only({ verb: 'arm_ha' });
    });

    it('for an operation that the token lacks a privilege for', async () => {
      const { vmid } = guest();
      const [id, secret] = (service.simulator.clusters[1]?.token ?? '').split('=');
      const privileges = ['Sys.Audit', 'VM.Audit', 'Datastore.Audit', 'VM.Backup'];
      await admin('/tokens', { action: 'set', id, secret, permissions: [{ path: '/', privileges }] });
      try {
        for (const step of [
          { verb: 'shutdown', vmid },
          { verb: 'backup', vmid, options: { storage: 'pbs' } },
          { verb: 'add_to_ha', vmid },
          { verb: 'reboot_node', node: 'px-02' },
        ])
          assert.equal(await rejectionOf(step), 'token_lacks_privilege', step.verb);
      } finally {
        await admin('/tokens', { action: 'set', id, secret });
      }
    });

    it('for a guest on an offline node', async () => {
      const { vmid } = guest({ node: 'px-05' });
      await admin('/nodes/px-05/power', { on: false });
      await until(() => world().nodes.get('px-05')?.member === false);
      assert.equal(await rejectionOf({ verb: 'start', vmid }), 'node_offline');
    });
  });
});
