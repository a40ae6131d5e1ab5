import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { changeServiceMessages } from '../../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { guestStepMessages } from '../../../src/aggregator/changes/workflows/operations/guestStepMessages.ts';
import { migrationCheckMessages } from '../../../src/aggregator/changes/workflows/operations/migrationCheckMessages.ts';
import { operationStepMessages } from '../../../src/aggregator/changes/workflows/operations/operationStepMessages.ts';
import type { IntentRun, RunItem } from '../../../src/contract/intent/run.ts';
import { guestDetailSchema } from '../../../src/contract/model/guests/guestDetail.ts';
import type { DispatchedOperation } from '../../../src/contract/operate/compatOperationRoutes.ts';
import { drainPlanSchema } from '../../../src/contract/operate/drain.ts';
import { guestOperationMessages } from '../../../src/contract/operate/guest/guestOperationMessages.ts';
import type { OptionChoices } from '../../../src/contract/operate/optionChoices.ts';
import { optionChoicesSchema } from '../../../src/contract/operate/optionChoices.ts';
import { errorAdviceMessages } from '../../../src/domain/states/errorAdviceMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { patternSequence } from '../../support/patternSequence.ts';
import { putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

describe('guest and node operations on a simulated cluster', () => {
  let service: IntentService;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  after(() => service.stop());

  const cluster = () => {
    const found = [...service.simulator.world.clusters.values()][0]?.world;
    assert.ok(found);
    return found;
  };
  const world = (vmid: number) => {
    const found = cluster().guests.get(vmid);
    assert.ok(found, String(vmid));
    return found;
  };
  const begin = (steps: readonly object[], runUuid: string = randomUUID(), rest: object = {}) =>
    service.request('mira', 'POST', '/operate', { run_uuid: runUuid, cluster: 'lab', steps, ...rest });
  /** Starts a run and waits for it to finish. */
  const runOf = async (steps: readonly object[], rest: object = {}): Promise<IntentRun> => {
    const started = await begin(steps, randomUUID(), rest);
    assert.equal(started.status, 202, started.text);
    const { run_uuid: uuid } = started.body as unknown as IntentRun;
    return eventually(
      async () => (await service.request('mira', 'GET', `/intent/runs/${uuid}`)).body as unknown as IntentRun,
      ({ state }) => state === 'done',
    );
  };
  /** Runs one operation on one guest. */
  const operate = async (operation: string, vmid: number, rest: object = {}): Promise<RunItem> => {
    const [item] = (await runOf([{ verb: operation, vmid, ...rest }])).results;
    assert.ok(item);
    return item;
  };
  /** Lists the choices of an option such as "migrate/target" for a guest. */
  const choicesFor = async (vmid: number, option: string): Promise<OptionChoices['choices']> => {
    const requested = await service.request(
      'mira',
      'GET',
      `/operate/clusters/lab/guests/${vmid}/choices/${option}`,
    );
    assert.equal(requested.status, 200, requested.text);
    return parseResponse(optionChoicesSchema, requested.body).choices;
  };
  /** Returns a running guest that HA does not manage. */
  const plainGuest = () => {
    const { guests, store } = cluster();
    const found = [...guests.values()].find(
      ({ template, status, vmid, type }) =>
        !template && status === 'running' && !store.resources.has(`${type === 'lxc' ? 'ct' : 'vm'}:${vmid}`),
    );
    assert.ok(found);
    return found;
  };

  it('identifies the guest of a step that is rejected before it starts', async () => {
    const { status, kind, name } = await operate('migrate', 101, { options: { target: 'missing' } });
    assert.deepEqual([status, kind, name], ['failed', 'qemu', 'web-1']);
  });

  it('shuts a guest down, and starts it again', async () => {
    const guest = plainGuest();
    const down = await operate('shutdown', guest.vmid, { name: guest.name });
    assert.deepEqual(
      [down.status, down.outcome, down.message],
      ['succeeded', 'done', guestOperationMessages.shutDown()],
    );
    assert.equal(world(guest.vmid).status, 'stopped');
    assert.match(down.proxmox_upid ?? '', /:(qm|vz)shutdown:/);
    const up = await operate('start', guest.vmid);
    assert.deepEqual([up.status, up.message], ['succeeded', guestOperationMessages.started()]);
    assert.equal(world(guest.vmid).status, 'running');
  });

  it('skips a guest in the desired state, and rejects one that was renamed', async () => {
    const guest = plainGuest();
    const again = await operate('start', guest.vmid);
    assert.deepEqual(
      [again.status, again.message, again.proxmox_upid],
      ['skipped', operationStepMessages.alreadyInState({ state: 'running' }), null],
    );
    const other = await operate('stop', guest.vmid, { name: 'somebody-else' });
    assert.deepEqual([other.status, other.reason], ['failed', 'guest_renamed']);
    assert.equal(world(guest.vmid).status, 'running');
  });

  it('waits until HA has carried out the request', async () => {
    const down = await operate('shutdown', 103);
    assert.deepEqual([down.status, down.message], ['succeeded', guestOperationMessages.shutDown()]);
    assert.match(down.proxmox_upid ?? '', /:hastop:/);
    assert.equal(world(103).status, 'stopped');
    const up = await operate('start', 103);
    assert.deepEqual([up.status, up.message], ['succeeded', guestOperationMessages.started()]);
    assert.equal(world(103).status, 'running');
  });

  it('migrates a running guest, and lists the blockers of other nodes', async () => {
    const guest = plainGuest();
    const from = cluster().store.guestNodes.get(guest.vmid);
    const targets = await choicesFor(guest.vmid, 'migrate/target');
    assert.equal(
      targets.some(({ value }) => value === from),
      false,
    );
    const [to] = targets.filter(({ unavailableReason }) => unavailableReason === null);
    assert.ok(to);
    assert.match(to.detail ?? '', messagePattern(migrationCheckMessages.memoryFree));
    const sameNodeResult = await operate('migrate', guest.vmid, { options: { target: from } });
    assert.deepEqual(
      [sameNodeResult.status, sameNodeResult.message],
      ['skipped', guestOperationMessages.alreadyOnNode({ target: String(from) })],
    );
    const moved = await operate('migrate', guest.vmid, { options: { target: to.value } });
    assert.deepEqual(
      [moved.status, moved.message],
      ['succeeded', guestOperationMessages.migrated({ target: to.value })],
    );
    assert.equal(cluster().store.guestNodes.get(guest.vmid), to.value);
    assert.equal(world(guest.vmid).status, 'running');
    const unknownNodeResult = await operate('migrate', guest.vmid, { options: { target: 'pve9' } });
    assert.deepEqual([unknownNodeResult.status, unknownNodeResult.reason], ['failed', 'target_not_allowed']);
  });

  it('takes a snapshot, refuses its name a second time, and deletes it', async () => {
    const options = { name: 'before-change' };
    const taken = await operate('snapshot', 103, { options });
    assert.deepEqual(
      [taken.status, taken.message],
      ['succeeded', guestOperationMessages.snapshotTaken({ name: 'before-change' })],
    );
    const again = await operate('snapshot', 103, { options });
    assert.deepEqual([again.status, again.reason], ['failed', 'snapshot_exists']);
    const [listed] = await choicesFor(103, 'delete_snapshot/name');
    assert.equal(listed?.value, 'before-change');
    assert.match(
      listed.detail ?? '',
      new RegExp(`^${messagePattern(guestStepMessages.snapshotAge, { age: /\d+s/ }).source}$`),
    );
    const gone = await operate('delete_snapshot', 103, { options });
    assert.deepEqual(
      [gone.status, gone.message],
      ['succeeded', guestOperationMessages.snapshotDeleted({ name: 'before-change' })],
    );
    const twice = await operate('delete_snapshot', 103, { options });
    assert.deepEqual(
      [twice.status, twice.message],
      ['skipped', guestOperationMessages.snapshotAbsent({ name: 'before-change' })],
    );
  });

  it('reverts only the selected pending changes', async () => {
    const { vmid, config, pending } = plainGuest();
    const memory = config.get('memory');
    const cores = config.get('cores');
    pending.set('memory', '9999');
    pending.set('cores', '7');
    const path = `/fleet/clusters/lab/guests/${vmid}?timeframe=hour`;
    const reported = parseResponse(guestDetailSchema, (await service.request('mira', 'GET', path)).body);
    assert.equal(reported.config?.memory, memory);
    assert.deepEqual(reported.pending?.map(({ key, currentValue: now, next }) => [key, now, next]).sort(), [
      ['cores', cores ?? null, '7'],
      ['memory', memory ?? null, '9999'],
    ]);
    const options = { settings: ['memory'] };
    const waiting = await choicesFor(vmid, 'revert/settings');
    assert.equal(
      waiting.find(({ value }) => value === 'memory')?.detail,
      guestStepMessages.revertChange({ current: String(memory), pending: 9999 }),
    );
    const reverted = await operate('revert', vmid, { options });
    assert.deepEqual(
      [reverted.status, reverted.message],
      ['succeeded', guestOperationMessages.reverted({ settings: 'memory' })],
    );
    assert.deepEqual([...pending], [['cores', '7']]);
    assert.equal(config.get('memory'), memory);
    const twice = await operate('revert', vmid, { options });
    assert.deepEqual(
      [twice.status, twice.message],
      ['skipped', guestOperationMessages.nothingPending({ settings: 'memory' })],
    );
    pending.clear();
  });

  it('backs up a guest to a backup storage', async () => {
    const [storage] = await choicesFor(103, 'backup/storage');
    assert.match(
      storage?.detail ?? '',
      new RegExp(`${messagePattern(guestStepMessages.storageFree).source}$`),
    );
    const done = await operate('backup', 103, { options: { storage: storage?.value } });
    assert.deepEqual(
      [done.status, done.message],
      ['succeeded', guestOperationMessages.backedUp({ storage: String(storage?.value) })],
    );
  });

  it('moves a disk to another storage, and lists its blockers beforehand', async () => {
    const vmid = 7_001;
    const snapshots = [{ name: 'then', description: '', hoursAgo: 1 }];
    putGuest(cluster(), { vmid, node: 'pve1', storage: 'local-zfs', snapshots });
    const disk = { disk: 'scsi0' };
    const blocked = await choicesFor(vmid, 'move_disk/disk');
    assert.deepEqual(
      blocked.map(({ value, detail, unavailableReason }) => [value, detail, unavailableReason]),
      [
        [
          'scsi0',
          guestStepMessages.diskOnStorage({ size: '1 GiB', storage: 'local-zfs' }),
          guestStepMessages.diskChoiceInSnapshot({ snapshot: 'then' }),
        ],
      ],
    );
    const options = { ...disk, storage: 'nas' };
    const refused = await operate('move_disk', vmid, { options });
    assert.deepEqual([refused.status, refused.reason], ['failed', 'disk_in_snapshot']);
    await operate('delete_snapshot', vmid, { options: { name: 'then' } });
    const targets = await choicesFor(vmid, 'move_disk/storage?disk=scsi0');
    assert.equal(targets.at(-1)?.unavailableReason, guestStepMessages.storageAlreadyHasDisk());
    assert.equal(targets.find(({ value }) => value === 'nas')?.unavailableReason, null);
    const moved = await operate('move_disk', vmid, { options });
    assert.deepEqual(
      [moved.status, moved.message],
      ['succeeded', guestOperationMessages.diskMoved({ disk: 'scsi0', storage: 'nas' })],
    );
    assert.deepEqual(
      cluster()
        .volumes.listByGuest(vmid)
        .map(({ volid }) => volid.split(':')[0]),
      ['nas'],
    );
    const again = await operate('move_disk', vmid, { options });
    assert.deepEqual(
      [again.status, again.message],
      ['skipped', guestOperationMessages.diskAlreadyOnStorage({ disk: 'scsi0', storage: 'nas' })],
    );
    for (const [reason, invalid] of [
      ['disk_unknown', { disk: 'scsi9', storage: 'nas' }],
      ['storage_not_allowed', { ...disk, storage: 'tape' }],
    ] as const)
      assert.equal((await operate('move_disk', vmid, { options: invalid })).reason, reason);
  });

  it('does not move a volume of a running container', async () => {
    const vmid = 7_002;
    putGuest(cluster(), { vmid, node: 'pve1', type: 'lxc', storage: 'local-zfs' });
    const options = { disk: 'rootfs', storage: 'nas' };
    const blocked = await operate('move_disk', vmid, { options });
    assert.deepEqual(
      [blocked.reason, blocked.message],
      [
        'guest_running',
        `${guestStepMessages.containerNotStopped({ guest: 'CT 7002 (g-7002)', status: 'running' })} ${changeServiceMessages.stepChangedNothing()}`,
      ],
    );
  });

  it('drains a node by migrating all movable guests, two at a time', async () => {
    const node = cluster().store.guestNodes.get(103) ?? '';
    const requested = await service.request('mira', 'GET', `/operate/clusters/lab/nodes/${node}/drain`);
    assert.equal(requested.status, 200, requested.text);
    const { steps } = parseResponse(drainPlanSchema, requested.body);
    assert.ok(steps.length > 2);
    const run = await runOf(
      steps
        .filter(({ action }) => action !== 'maintenance')
        .map(({ action, vmid, target }) => ({
          verb: action,
          vmid,
          ...(target === null ? {} : { options: { target } }),
        })),
      { at_once: 2 },
    );
    assert.deepEqual(
      run.results.filter(({ status }) => status !== 'succeeded').map(({ vmid, message }) => [vmid, message]),
      [],
    );
    for (const { vmid, action: operation, target } of steps) {
      assert.equal(world(vmid).status, operation === 'shutdown' ? 'stopped' : 'running', String(vmid));
      if (operation === 'migrate') assert.equal(cluster().store.guestNodes.get(vmid), target);
    }
  });

  it('shuts a node down and wakes it', async () => {
    const down = await runOf([{ verb: 'shut_down_node', node: 'pve3' }]);
    assert.deepEqual(
      [down.results[0]?.status, down.results[0]?.message],
      ['succeeded', operationStepMessages.nodeShutDown()],
    );
    const wakeResult = await runOf([{ verb: 'wake_node', node: 'pve3' }]);
    assert.match(
      wakeResult.results[0]?.message ?? '',
      patternSequence(
        /No wake on LAN MAC address defined for 'pve3'/,
        messagePattern(errorAdviceMessages.wakeOnLan),
        messagePattern(changeServiceMessages.stepChangedNothing),
      ),
    );
    const found = cluster().nodes.get('pve3');
    assert.ok(found);
    Object.assign(found, { wakeOnLanMac: '02:00:00:00:00:03' });
    const up = await runOf([{ verb: 'wake_node', node: 'pve3' }]);
    assert.deepEqual(
      [up.results[0]?.status, up.results[0]?.message],
      ['succeeded', operationStepMessages.nodePoweredOn()],
    );
    const unknownNodeResult = await runOf([{ verb: 'reboot_node', node: 'pve9' }]);
    assert.equal(
      unknownNodeResult.results[0]?.message,
      `${operationStepMessages.subjectNotFound({ subject: operationStepMessages.nodeLabel({ node: 'pve9' }), cluster: 'lab' })} ${changeServiceMessages.stepChangedNothing()}`,
    );
  });

  it('clones a guest to the next free VMID', async () => {
    const before = new Set(cluster().guests.keys());
    const done = await operate('clone', 150, { options: { name: 'scratch-copy' } });
    assert.deepEqual(
      [done.status, done.message],
      ['succeeded', guestOperationMessages.cloned({ name: 'scratch-copy' })],
    );
    const created = [...cluster().guests.values()].filter(({ vmid }) => !before.has(vmid));
    assert.deepEqual(
      created.map(({ name }) => name),
      ['scratch-copy'],
    );
    const linked = await operate('clone', 150, { options: { name: 'other', linked: true } });
    assert.deepEqual([linked.status, linked.reason], ['failed', 'guest_is_no_template']);
  });

  it('serves the proxbox-api operation routes, once per Idempotency-Key', async () => {
    const { vmid, type } = plainGuest();
    const url = `/proxmox/${type}/${vmid}`;
    const send = (operation: string, body: object = {}, key: string = randomUUID()) =>
      fetch(`${service.urls[0]}${url}/${operation}?endpoint_id=1`, {
        method: 'POST',
        headers: { 'x-proxbox-api-key': people.mira, 'idempotency-key': key },
        body: JSON.stringify(body),
      });
    const running = (await (await send('start')).json()) as DispatchedOperation;
    assert.deepEqual([running.result, running.proxmox_task_upid], ['already_running', null]);
    const node = cluster().store.guestNodes.get(vmid);
    const target = [...cluster().nodes.keys()].find((name) => name !== node);
    const [first, second] = await Promise.all([
      send('migrate', { target, online: true }, 'click'),
      send('migrate', { target, online: true }, 'click'),
    ]);
    assert.deepEqual([first.status, second.status], [202, 202]);
    const [item, two] = (await Promise.all([first.json(), second.json()])) as DispatchedOperation[];
    assert.equal(item?.task_upid, two?.task_upid);
    const stream = await fetch(`${service.urls[0]}${item?.sse_url}`, {
      headers: { 'x-proxbox-api-key': people.mira },
    });
    assert.match(await stream.text(), /^event: migrate_dispatched\n[\s\S]*event: migrate_succeeded\n/);
    const taken: unknown[] = [];
    const begunSeconds = Math.floor(Date.now() / 1_000);
    for (const _click of [1, 2]) {
      const response = await send('snapshot', {}, 'second click');
      assert.equal(response.status, 200);
      taken.push(((await response.json()) as DispatchedOperation).proxmox_task_upid);
      // The default snapshot name changes every second.
      await eventually(
        async () => {
          await service.request('mira', 'GET', '/health');
          return Math.floor(Date.now() / 1_000);
        },
        (second) => second > begunSeconds,
      );
    }
    assert.equal(taken[0], taken[1]);
    const unknownNodeResult = await send('migrate', { target: 'pve9' });
    assert.equal(unknownNodeResult.status, 400);
    const { reason, preflight } = (await unknownNodeResult.json()) as { reason: string; preflight: object };
    assert.equal(reason, 'target_not_allowed');
    // Containers and VMs use different spellings.
    assert.match(Object.keys(preflight).join(' '), /local_disks|allowed.nodes/);
    await service.request('mira', 'PATCH', '/intent/settings', { netbox_to_proxmox_enabled: false });
    const closed = await send('start');
    await enableWrites(service);
    assert.deepEqual(
      [closed.status, ((await closed.json()) as { reason: string }).reason],
      [403, 'endpoint_writes_disabled'],
    );
  });

  it('executes a repeated run only once', async () => {
    const guest = plainGuest();
    const steps = [{ verb: 'reboot', vmid: guest.vmid }];
    const responses = await Promise.all([begin(steps, 'twice'), begin(steps, 'twice')]);
    assert.deepEqual(
      responses.map(({ status }) => status),
      [202, 202],
    );
    const other = await begin([{ verb: 'stop', vmid: guest.vmid }], 'twice');
    assert.equal(other.status, 409);
  });

  it('requires its permission, write access and a valid request', async () => {
    const invalid = await begin([{ verb: 'explode', vmid: 103 }]);
    assert.equal(invalid.status, 422, invalid.text);
    const gone = await operate('start', 99_999);
    assert.deepEqual([gone.status, gone.reason], ['failed', 'guest_gone']);
  });
});
