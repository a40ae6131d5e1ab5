import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { migrationCheckMessages } from '../../../src/aggregator/changes/workflows/operations/migrationCheckMessages.ts';
import { operationStepMessages } from '../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import type { IntentRun, RunItem } from '../../../src/contract/intent/run.ts';
import { guestOperationMessages } from '../../../src/contract/operate/guest/guestOperationMessages.ts';
import { preconditionMessages } from '../../../src/contract/operate/optionValidationMessages.ts';
import { localResourceMessages } from '../../../src/ha/localResources/localResourceMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { patternSequence } from '../../support/patternSequence.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually, until } from '../harness.ts';
import { enableWrites, type IntentService, type Person, startIntentService } from '../intentHarness.ts';

const anyOf = (...patterns: RegExp[]): RegExp =>
  new RegExp(patterns.map(({ source }) => source).join('|'), 's');
const runningOnPve1 = anyOf(
  messagePattern(operationStepMessages.guestStatus, { state: 'running', node: 'pve1' }),
  messagePattern(operationStepMessages.lockedGuestStatus, { state: 'running', node: 'pve1' }),
);

describe('guest operations under adverse conditions', () => {
  let service: IntentService;
  beforeEach(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  afterEach(() => service.stop());

  const cluster = () => {
    const found = [...service.simulator.world.clusters.values()][0]?.world;
    assert.ok(found);
    return found;
  };
  const read = async (uuid: string): Promise<IntentRun> =>
    (await service.request('mira', 'GET', `/intent/runs/${uuid}`)).body as unknown as IntentRun;
  const begin = async (steps: readonly object[], person: Person = 'mira') => {
    const uuid = randomUUID();
    const started = await service.request(person, 'POST', '/operate', {
      run_uuid: uuid,
      cluster: 'lab',
      steps,
    });
    assert.equal(started.status, 202, started.text);
    return { uuid, results: async () => (await read(uuid)).results };
  };
  const resultOf = (uuid: string): Promise<IntentRun> =>
    eventually(
      () => read(uuid),
      ({ state }) => state === 'done',
    );
  const runOf = async (steps: readonly object[], person?: Person): Promise<IntentRun> =>
    resultOf((await begin(steps, person)).uuid);
  const only = async (step: object, person: Person = 'mira'): Promise<RunItem> => {
    const [item] = (await runOf([step], person)).results;
    assert.ok(item);
    return item;
  };

  it('rejects a guest that was just locked, and names the lock', async () => {
    const guest = cluster().guests.get(251);
    assert.ok(guest);
    guest.lock = 'backup';
    const item = await only({ verb: 'shutdown', vmid: 251 });
    assert.deepEqual(
      [item.status, item.reason, item.message],
      [
        'failed',
        'guest_locked',
        `${preconditionMessages.guestLocked({ guest: 'CT 251 (netbox)', lock: 'backup' })} ${changeServiceMessages.stepChangedNothing()}`,
      ],
    );
    assert.equal(service.guest(251)?.status, 'running');
  });

  it('does not migrate to an offline node', async () => {
    await service.admin('/nodes/pve2/power', { on: false });
    await eventually(
      async () => only({ verb: 'migrate', vmid: 251, options: { target: 'pve2' } }),
      ({ message }) =>
        message ===
        `${migrationCheckMessages.targetBlocked({ guest: 'CT 251 (netbox)', node: 'pve2', reason: localResourceMessages.nodeOffline({ node: 'pve2' }) })} ${changeServiceMessages.stepChangedNothing()}`,
    );
    assert.equal(service.guest(251)?.status, 'running');
  });

  it('leaves a guest running on its source when the target is full', async () => {
    const { vmid } = putGuest(cluster(), { vmid: 4_000, node: 'pve1', storage: 'local-zfs' });
    await service.admin('/storages/local-zfs/room', { node: 'pve2', freeBytes: 0 });
    const item = await only({ verb: 'migrate', vmid, options: { target: 'pve2' } });
    assert.deepEqual([item.status, item.outcome], ['failed', 'refused']);
    assert.match(item.message ?? '', patternSequence(/No space left on device/, runningOnPve1));
    assert.equal(cluster().guests.get(vmid)?.status, 'running');
  });

  it('finds a guest that was just migrated', async () => {
    await service.admin('/guests/251/migrate', { target: 'pve2' });
    await until(() => cluster().store.guestNodes.get(251) === 'pve2');
    const item = await only({ verb: 'shutdown', vmid: 251, name: 'netbox' });
    assert.deepEqual([item.message, item.node], [guestOperationMessages.shutDown(), 'pve2']);
  });

  it('reports the result for every guest when quorum is lost during a drain', async () => {
    const vmids = [4_000, 4_001, 4_002];
    for (const vmid of vmids) putGuest(cluster(), { vmid, node: 'pve1' });
    await service.admin('/tasks/fault', { kind: 'slow', type: 'qmigrate', vmid: 4_001, factor: 10_000 });
    const steps = vmids.map((vmid) => ({ verb: 'migrate', vmid, options: { target: 'pve2' } }));
    const { uuid, results } = await begin(steps);
    await eventually(results, (items) => items[1]?.status === 'running' && items[1].proxmox_upid !== null);
    for (const node of ['pve2', 'pve3']) await service.admin(`/nodes/${node}/power`, { on: false });
    const run = await resultOf(uuid);
    const [moved, caught, left] = run.results;
    assert.equal(moved?.message, guestOperationMessages.migrated({ target: 'pve2' }));
    assert.notEqual(caught?.status, 'succeeded');
    assert.match(
      caught?.message ?? '',
      anyOf(
        messagePattern(operationStepMessages.guestStatus, { node: 'pve1' }),
        messagePattern(operationStepMessages.lockedGuestStatus, { node: 'pve1' }),
        messagePattern(operationStepMessages.resultUnknown),
      ),
    );
    assert.equal(left?.status, 'failed');
    assert.match(
      left?.message ?? '',
      anyOf(messagePattern(changeServiceMessages.stepChangedNothing), runningOnPve1),
    );
    for (const vmid of [4_001, 4_002]) assert.equal(cluster().store.guestNodes.get(vmid), 'pve1');
    // Without quorum, pve1 self-fences. Once quorum returns, it restarts its guests, except locked ones.
    const { guests } = cluster();
    await until(() => guests.get(4_002)?.status === 'stopped');
    for (const node of ['pve2', 'pve3']) await service.admin(`/nodes/${node}/power`, { on: true });
    await until(() => guests.get(4_001)?.status === 'stopped' && guests.get(4_002)?.status === 'running');
    assert.equal(guests.get(4_001)?.lock, 'migrate');
  });

  it('keeps showing a hanging task, cancels the steps after it, and lets a stop end it', async () => {
    await service.admin('/tasks/fault', { kind: 'slow', type: 'vzshutdown', vmid: 251, factor: 10_000 });
    const { uuid, results } = await begin([
      { verb: 'shutdown', vmid: 251 },
      { verb: 'shutdown', vmid: 250 },
    ]);
    await eventually(results, ([first]) => first?.status === 'running' && first.proxmox_upid !== null);
    assert.equal((await service.request('mira', 'POST', `/intent/runs/${uuid}/cancel`)).status, 200);
    assert.deepEqual((await only({ verb: 'stop', vmid: 251 })).message, guestOperationMessages.stopped());
    const run = await resultOf(uuid);
    const [first, second] = run.results;
    // The stop ends the task first, and the guest a moment later.
    assert.deepEqual([first?.status, first?.outcome], ['succeeded', 'done_with_warnings']);
    assert.equal(second?.status, 'cancelled');
    assert.equal(service.guest(250)?.status, 'running');
  });

  it('identifies the one guest of many for which the token lacks a privilege', async () => {
    const error = 'Permission check failed (/vms/251, VM.PowerMgmt)';
    await service.admin('/tasks/fault', { kind: 'refuse', status: 403, vmid: 251, error });
    const run = await runOf([
      { verb: 'shutdown', vmid: 251 },
      { verb: 'shutdown', vmid: 250 },
    ]);
    const [refused, done] = run.results;
    assert.match(
      refused?.message ?? '',
      patternSequence(/VM\.PowerMgmt/, messagePattern(changeServiceMessages.stepChangedNothing)),
    );
    assert.deepEqual(
      [refused?.status, done?.message, run.overall],
      ['failed', guestOperationMessages.shutDown(), 'partial'],
    );
    assert.equal(service.guest(251)?.status, 'running');
  });

  it('reports a failed task with the Proxmox error and the state of the guest', async () => {
    await service.admin('/tasks/fault', {
      kind: 'fail',
      type: 'vzshutdown',
      vmid: 251,
      error: 'no reaction',
    });
    const item = await only({ verb: 'shutdown', vmid: 251 });
    assert.deepEqual([item.status, item.outcome], ['failed', 'refused']);
    assert.match(
      item.message ?? '',
      patternSequence(
        /no reaction/,
        messagePattern(operationStepMessages.guestStatus, { state: 'running', node: 'pve1' }),
      ),
    );
  });

  it('gives two concurrent users a correct result', async () => {
    const items = await Promise.all([
      only({ verb: 'stop', vmid: 251 }, 'mira'),
      only({ verb: 'stop', vmid: 251 }, 'tom'),
    ]);
    assert.equal(service.guest(251)?.status, 'stopped');
    for (const { status, message } of items)
      assert.ok(['succeeded', 'skipped'].includes(status), message ?? '');
  });

  it('runs the possible steps, and reports the others', async () => {
    const run = await runOf([
      { verb: 'shutdown', vmid: 251 },
      { verb: 'start', vmid: 99_999 },
    ]);
    assert.deepEqual(
      run.results.map(({ status, reason }) => [status, reason]),
      [
        ['succeeded', null],
        ['failed', 'guest_gone'],
      ],
    );
    assert.equal(run.overall, 'partial');
  });
});
