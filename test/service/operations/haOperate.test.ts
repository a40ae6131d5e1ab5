import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { haStepMessages } from '../../../src/aggregator/changes/workflows/operations/haStepMessages.ts';
import type { IntentRun, RunItem } from '../../../src/contract/intent/run.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { guestOperationMessages } from '../../../src/contract/operate/guest/guestOperationMessages.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const clusters = ['lab', 'prod'] as const;
type ClusterName = (typeof clusters)[number];

describe('HA operations on simulated clusters', () => {
  let service: IntentService;
  before(async () => {
    service = await startIntentService({ clusters });
    await enableWrites(service, clusters);
  });
  after(() => service.stop());

  const world = (cluster: ClusterName) => {
    const found = service.simulator.world.clusters.get(cluster)?.world;
    assert.ok(found, cluster);
    return found;
  };
  const begin = (cluster: ClusterName, steps: readonly object[], runUuid: string = randomUUID()) =>
    service.request('mira', 'POST', '/operate', { run_uuid: runUuid, cluster, steps });
  const runOf = async (cluster: ClusterName, steps: readonly object[]): Promise<readonly RunItem[]> => {
    const started = await begin(cluster, steps);
    assert.equal(started.status, 202, started.text);
    const { run_uuid: uuid } = started.body as unknown as IntentRun;
    const run = await eventually(
      async () => (await service.request('mira', 'GET', `/intent/runs/${uuid}`)).body as unknown as IntentRun,
      ({ state }) => state === 'done',
    );
    return run.results;
  };
  /** Runs one step and returns its result. */
  const operate = async (cluster: ClusterName, step: object) => {
    const [item] = await runOf(cluster, [step]);
    assert.ok(item);
    return [item.status, item.reason, item.message];
  };
  const resource = (cluster: ClusterName, sid: string) => world(cluster).store.resources.get(sid);

  it('adds a guest to HA in its current power state, and removes it again', async () => {
    const off = { vmid: 150 };
    assert.deepEqual(await operate('lab', { verb: 'add_to_ha', ...off }), [
      'succeeded',
      null,
      haStepMessages.added(),
    ]);
    assert.equal(resource('lab', 'vm:150')?.state, 'stopped');
    assert.equal(world('lab').guests.get(150)?.status, 'stopped');
    assert.deepEqual(await operate('lab', { verb: 'add_to_ha', ...off }), [
      'skipped',
      'already_so',
      haStepMessages.alreadyManaged(),
    ]);
    const running = { verb: 'add_to_ha', vmid: 110, options: { group: 'amd-only', max_restart: 2 } };
    assert.equal((await operate('lab', running))[0], 'succeeded');
    assert.deepEqual(resource('lab', 'vm:110'), {
      sid: 'vm:110',
      state: 'started',
      group: 'amd-only',
      max_restart: 2,
    });
    assert.equal(world('lab').guests.get(110)?.status, 'running');
    for (const vmid of [150, 110])
      assert.deepEqual(await operate('lab', { verb: 'remove_from_ha', vmid }), [
        'succeeded',
        null,
        haStepMessages.removed(),
      ]);
    assert.equal(resource('lab', 'vm:110'), undefined);
    assert.equal(world('lab').guests.get(110)?.status, 'running');
    assert.equal((await operate('lab', { verb: 'remove_from_ha', vmid: 110 }))[0], 'skipped');
  });

  it('waits until HA and the guest reach the requested state', async () => {
    const setHaState = (state: string) =>
      operate('prod', { verb: 'set_ha_state', vmid: 1021, options: { state } });
    assert.deepEqual(await setHaState('started'), [
      'skipped',
      'already_so',
      haStepMessages.stateAlreadySet({ state: 'started' }),
    ]);
    assert.deepEqual(await setHaState('stopped'), [
      'succeeded',
      null,
      haStepMessages.stateSet({ state: 'stopped' }),
    ]);
    assert.equal(world('prod').guests.get(1021)?.status, 'stopped');
    assert.deepEqual(await setHaState('started'), [
      'succeeded',
      null,
      haStepMessages.stateSet({ state: 'started' }),
    ]);
    assert.equal(world('prod').guests.get(1021)?.status, 'running');
    assert.deepEqual(await setHaState('ignored'), [
      'succeeded',
      null,
      haStepMessages.stateSet({ state: 'ignored' }),
    ]);
    assert.equal(world('prod').guests.get(1021)?.status, 'running');
    assert.deepEqual(await setHaState('started'), [
      'succeeded',
      null,
      haStepMessages.stateSet({ state: 'started' }),
    ]);
  });

  it('is visible in the proxbox-api HA routes immediately', async () => {
    const state = async () =>
      (await service.request('mira', 'GET', '/proxmox/cluster/ha/resources/by-vm/1021')).body.state;
    assert.equal(await state(), 'started');
    for (const requestedState of ['ignored', 'stopped', 'started']) {
      const result = await operate('prod', {
        verb: 'set_ha_state',
        vmid: 1021,
        options: { state: requestedState },
      });
      assert.equal(result[0], 'succeeded');
      assert.equal(await state(), requestedState);
    }
  });

  it('changes the settings of a resource, and deletes emptied ones', async () => {
    const change = (options: object) => operate('lab', { verb: 'change_ha_resource', vmid: 101, options });
    assert.equal((await change({ max_restart: 3, max_relocate: 0 }))[0], 'succeeded');
    assert.deepEqual(
      [resource('lab', 'vm:101')?.max_restart, resource('lab', 'vm:101')?.max_relocate],
      [3, 0],
    );
    assert.equal((await change({ max_restart: 3 }))[0], 'skipped');
    assert.equal((await change({ group: '', comment: '' }))[0], 'succeeded');
    assert.deepEqual(
      [resource('lab', 'vm:101')?.group, resource('lab', 'vm:101')?.comment],
      [undefined, undefined],
    );
    const [status, , message] = await change({ group: 'nowhere' });
    assert.deepEqual([status, /HA group 'nowhere' does not exist/.test(message ?? '')], ['failed', true]);
  });

  it('migrates and relocates a guest through HA', async () => {
    const { guestNodes } = world('prod').store;
    const from = guestNodes.get(1021);
    const to = from === 'px-05' ? 'px-04' : 'px-05';
    const move = (operation: string, target: string | undefined) =>
      operate('prod', { verb: operation, vmid: 1021, options: { target } });
    assert.deepEqual(await move('migrate_with_ha', to), [
      'succeeded',
      null,
      guestOperationMessages.migrated({ target: to }),
    ]);
    assert.deepEqual(await move('migrate_with_ha', to), [
      'skipped',
      'already_so',
      guestOperationMessages.alreadyOnNode({ target: to }),
    ]);
    assert.deepEqual(await move('relocate_with_ha', from), [
      'succeeded',
      null,
      guestOperationMessages.migrated({ target: String(from) }),
    ]);
    assert.equal(guestNodes.get(1021), from);
    assert.equal(world('prod').guests.get(1021)?.status, 'running');
    const [status, reason] = await move('migrate_with_ha', 'px-99');
    assert.deepEqual([status, reason], ['failed', 'target_not_allowed']);
  });

  it('reports why HA failed to start a guest, and clears the error state', async () => {
    const setHaState = (state: string) => ({ verb: 'set_ha_state', vmid: 104, options: { state } });
    assert.equal((await operate('lab', setHaState('stopped')))[0], 'succeeded');
    await service.admin('/tasks/fault', {
      kind: 'fail',
      type: 'qmstart',
      vmid: 104,
      error: 'no such dongle',
    });
    const [failedStart] = await runOf('lab', [setHaState('started')]);
    assert.equal(failedStart?.status, 'failed');
    assert.match(failedStart?.message ?? '', /no such dongle/);
    assert.match(failedStart?.proxmox_upid ?? '', /:qmstart:104:/);
    const [status, reason] = await operate('lab', setHaState('started'));
    assert.deepEqual([status, reason], ['failed', 'ha_error']);
    await service.admin('/tasks/faults/clear', {});
    const recovery = await runOf('lab', [setHaState('disabled'), setHaState('started')]);
    assert.deepEqual(
      recovery.map(({ message }) => message),
      [haStepMessages.stateSet({ state: 'disabled' }), haStepMessages.stateSet({ state: 'started' })],
    );
    assert.equal(world('lab').guests.get(104)?.status, 'running');
  });

  it('rejects a second request while HA is moving a guest', async () => {
    const { guestNodes } = world('lab').store;
    const from = guestNodes.get(102);
    const others = ['pve1', 'pve2', 'pve3'].filter((node) => node !== from);
    await service.admin('/tasks/fault', { kind: 'slow', type: 'qmigrate', vmid: 102, factor: 20, times: 1 });
    const move = (target: string | undefined) => ({
      verb: 'migrate_with_ha',
      vmid: 102,
      options: { target },
    });
    const first = runOf('lab', [move(others[0])]);
    await until(() => world('lab').store.managerStatus?.service_status['vm:102']?.state === 'migrate');
    assert.deepEqual((await operate('lab', move(others[1]))).slice(0, 2), ['failed', 'ha_busy']);
    const [moved] = await first;
    assert.equal(moved?.message, guestOperationMessages.migrated({ target: String(others[0]) }));
    assert.match(moved.proxmox_upid ?? '', /:qmigrate:102:/);
  });

  it('removes the HA resource of a deleted guest', async () => {
    world('lab').guests.delete(105);
    assert.equal((await operate('lab', { verb: 'remove_from_ha', vmid: 105 }))[0], 'succeeded');
    assert.equal(resource('lab', 'vm:105'), undefined);
  });

  it('disarms HA in the chosen mode, and arms it again', async () => {
    const disarm = (mode: string) => operate('prod', { verb: 'disarm_ha', options: { mode } });
    const freeze = await disarm('freeze');
    assert.deepEqual(freeze.slice(0, 2), ['succeeded', null], String(freeze[2]));
    assert.equal(world('prod').store.managerStatus?.disarm?.state, 'disarmed');
    assert.equal((await disarm('freeze'))[0], 'skipped');
    assert.deepEqual((await disarm('ignore')).slice(0, 2), ['failed', 'ha_disarmed']);
    const changeRequest = { verb: 'set_ha_state', vmid: 1021, options: { state: 'stopped' } };
    assert.deepEqual((await operate('prod', changeRequest)).slice(0, 2), ['failed', 'ha_disarmed']);
    assert.equal((await operate('prod', { verb: 'arm_ha' }))[0], 'succeeded');
    assert.equal(world('prod').store.managerStatus?.disarm, undefined);
    assert.equal((await operate('prod', { verb: 'arm_ha' }))[0], 'skipped');
    assert.deepEqual((await operate('lab', { verb: 'arm_ha' })).slice(0, 2), ['failed', 'not_offered']);
  });

  it('creates, changes and deletes rules, and rejects invalid ones', async () => {
    const rule = (operation: string, name: string, options: object = {}) =>
      operate('prod', { verb: operation, name, options }).then(([status, reason, message]) => [
        status,
        reason ?? message,
      ]);
    const pinned = {
      type: 'node-affinity',
      nodes: [{ name: 'px-04', priority: 2 }, { name: 'px-05' }],
      resources: ['vm:1021'],
    };
    const { rules } = world('prod').store;
    assert.deepEqual(await rule('create_ha_rule', 'pay', pinned), [
      'succeeded',
      haStepMessages.sectionCreated(),
    ]);
    assert.deepEqual(await rule('create_ha_rule', 'pay', pinned), ['skipped', 'already_so']);
    const strict = { ...pinned, strict: true, comment: 'PCI' };
    assert.deepEqual(await rule('create_ha_rule', 'pay', strict), ['failed', 'name_taken']);
    assert.deepEqual(await rule('change_ha_rule', 'pay', strict), [
      'succeeded',
      haStepMessages.sectionChanged(),
    ]);
    const stored = rules.get('pay');
    assert.deepEqual([stored?.type === 'node-affinity' && stored.strict, stored?.comment], [1, 'PCI']);
    assert.deepEqual(await rule('change_ha_rule', 'pay', pinned), [
      'succeeded',
      haStepMessages.sectionChanged(),
    ]);
    assert.equal(rules.get('pay')?.comment, undefined);
    const apart = { type: 'resource-affinity', affinity: 'negative', resources: ['vm:1021', 'vm:1040'] };
    assert.deepEqual(await rule('change_ha_rule', 'pay', apart), ['failed', 'other_type']);
    const unknownNodeResult = { ...pinned, nodes: [{ name: 'px-99' }] };
    assert.deepEqual(await rule('change_ha_rule', 'pay', unknownNodeResult), ['failed', 'node_unknown']);
    const unknownResource = { ...pinned, resources: ['vm:99999'] };
    assert.deepEqual(await rule('change_ha_rule', 'pay', unknownResource), ['failed', 'not_ha_managed']);
    assert.deepEqual(await rule('create_ha_rule', '9 lives', pinned), ['failed', 'name_invalid']);
    const [status, message] = await rule('create_ha_rule', 'twice', pinned);
    assert.equal(status, 'failed');
    assert.match(String(message), /proxmox_error/);
    assert.deepEqual(await rule('delete_ha_rule', 'pay'), ['succeeded', haStepMessages.sectionDeleted()]);
    assert.deepEqual(await rule('delete_ha_rule', 'pay'), ['skipped', 'already_so']);
    assert.deepEqual((await operate('lab', { verb: 'delete_ha_rule', name: 'pay' })).slice(0, 2), [
      'failed',
      'not_offered',
    ]);
    assert.equal((await begin('prod', [{ verb: 'delete_ha_rule' }])).status, 422);
  });

  it('creates, changes and deletes groups', async () => {
    const group = (operation: string, name: string, options: object = {}) =>
      operate('lab', { verb: operation, name, options }).then(([status, reason, message]) => [
        status,
        reason ?? message,
      ]);
    const nodes = [{ name: 'pve1', priority: 3 }, { name: 'pve3' }];
    assert.deepEqual(await group('create_ha_group', 'fast', { nodes, restricted: true }), [
      'succeeded',
      haStepMessages.sectionCreated(),
    ]);
    assert.deepEqual(await group('change_ha_group', 'fast', { nodes, comment: 'SSD' }), [
      'succeeded',
      haStepMessages.sectionChanged(),
    ]);
    const stored = world('lab').store.groups.get('fast');
    assert.deepEqual([stored?.restricted ?? 0, stored?.comment], [0, 'SSD']);
    assert.deepEqual(await group('delete_ha_group', 'dongle'), ['failed', 'group_used']);
    assert.deepEqual(await group('delete_ha_group', 'fast'), ['succeeded', haStepMessages.sectionDeleted()]);
  });

  it('rejects a rule change after a concurrent change', async () => {
    const digest = async () => {
      const fleet = await service.request('mira', 'GET', '/fleet');
      const rules = (fleet.body as unknown as { rules: { cluster: string; digest: string }[] }).rules;
      return rules.find(({ cluster }) => cluster === 'prod')?.digest;
    };
    const observed = await eventually(digest, (reported) => reported !== undefined);
    const options = (comment: string) => ({
      digest: observed,
      type: 'node-affinity',
      nodes: [{ name: 'px-05' }],
      resources: ['vm:1040'],
      strict: true,
      comment,
    });
    const change = (comment: string) =>
      operate('prod', { verb: 'change_ha_rule', name: 'gpu', options: options(comment) });
    assert.equal((await change('first'))[0], 'succeeded');
    assert.deepEqual((await change('second')).slice(0, 2), ['failed', 'changed_since']);
  });

  it('checks quorum again at execution', async () => {
    for (const node of ['pve2', 'pve3']) await service.admin(`/nodes/${node}/power`, { on: false });
    // A request accepted before the node notices the quorum loss would wait for an HA stack that no longer works.
    await eventually(
      async () => parseResponse(fleetSnapshotSchema, (await service.request('mira', 'GET', '/fleet')).body),
      ({ clusters }) => clusters.find(({ key }) => key === 'lab')?.quorum.state === 'notQuorate',
    );
    await eventually(
      () => operate('lab', { verb: 'change_ha_resource', vmid: 101, options: { max_restart: 5 } }),
      ([, reason]) => reason === 'no_quorum',
    );
    for (const node of ['pve2', 'pve3']) await service.admin(`/nodes/${node}/power`, { on: true });
  });
});
