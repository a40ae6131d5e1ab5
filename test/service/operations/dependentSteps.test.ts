import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import { type IntentRun, runSchema } from '../../../src/contract/intent/run.ts';
import { operationRoutes } from '../../../src/contract/operate/operationRoutes.ts';
import { operationResultText, runTitle } from '../../../src/ui/changes/operationText.ts';
import { runStateMessages } from '../../../src/ui/changes/runStateMessages.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

describe('steps that depend on earlier ones', () => {
  let service: IntentService;
  async function startService(): Promise<void> {
    const apiKeys = [
      { actor: 'mira', key: people.mira, permissions: [...permissions] },
      {
        actor: 'tom',
        key: people.tom,
        permissions: permissions.filter((name) => name === 'view' || name === 'operate_guests'),
      },
    ];
    service = await startIntentService({ processes: 2, config: { apiKeys } });
    await enableWrites(service);
    const { config } = putGuest(world(), { vmid: 4_000, node: 'pve1', status: 'stopped' });
    config.set('net0', 'virtio=BC:24:11:00:40:00,bridge=vmbr0,firewall=1,mtu=1400,tag=10');
  }
  const world = () => worldOf(service, 'lab');
  const intentOf = (process: number) => service.opened[process]?.changes?.intent ?? assert.fail();
  const post = (steps: object[], fields = {}) =>
    service.request('mira', 'POST', '/operate', { run_uuid: randomUUID(), cluster: 'lab', steps, ...fields });
  const finished = (uuid: unknown): Promise<IntentRun> =>
    eventually(
      async () =>
        parseResponse(
          runSchema,
          (await service.request('mira', 'GET', `/intent/runs/${uuid}`, undefined, 1)).body,
        ),
      ({ state }) => state === 'done',
    );
  const run = async (steps: object[], fields = {}) => finished((await post(steps, fields)).body.run_uuid);
  const outcomes = ({ results }: IntentRun) =>
    results.map(({ status, reason }) => (reason === 'dependency_failed' ? reason : status));
  const cloneOf = ({ results }: IntentRun) => world().guests.get(results[0]?.new_vmid ?? 0) ?? assert.fail();
  const clone = { verb: 'clone', vmid: 4_000, options: { name: 'copy' } };
  const configure = (nic: object) => ({
    verb: 'configure',
    guest_from: 0,
    options: { nics: [{ key: 'net0', ...nic }] },
  });
  const start = { verb: 'start', guest_from: 0, depends_on: [1] };
  const restoreAndStart = (vmid: number) => [
    { verb: 'restore', vmid, node: 'pve1', options: { backup: putBackup(world(), 4_000) } },
    { verb: 'start', vmid },
  ];
  const failClones = () =>
    service.admin('/tasks/fault', { kind: 'fail', type: 'qmclone', error: 'no space' });

  describe('in one process', () => {
    before(startService);
    afterEach(() => service.admin('/tasks/faults/clear', {}));
    after(() => service.stop());

    for (const concurrency of [1, 2])
      it(`start only a guest that was restored, with ${concurrency} at once`, async () => {
        const fields = { at_once: concurrency };
        assert.deepEqual(outcomes(await run(restoreAndStart(4_000), fields)), [
          'failed',
          'dependency_failed',
        ]);
        assert.equal(world().guests.get(4_000)?.status, 'stopped');
        assert.equal((await run(restoreAndStart(4_000 + concurrency), fields)).overall, 'succeeded');
      });

    it('write no HA rule for a guest whose restore failed', async () => {
      const options = { type: 'node-affinity', resources: ['vm:4000'], nodes: [{ name: 'pve2' }] };
      const result = await run([
        ...restoreAndStart(4_000),
        { verb: 'create_ha_rule', name: 'home', options },
      ]);
      assert.equal(outcomes(result)[2], 'dependency_failed');
    });

    it('change the VLAN of a clone, and keep the other options of its device', async () => {
      const result = await run([clone, configure({ tag: 20 }), start], { at_once: 3 });
      const { config, status } = cloneOf(result);
      assert.deepEqual(config.get('net0')?.split(',').slice(1).sort(), [
        'bridge=vmbr0',
        'firewall=1',
        'mtu=1400',
        'tag=20',
      ]);
      assert.equal(status, 'running');
      assert.equal(runTitle(result), 'Clone g-4000 (VM 4000)');
    });

    it('leave a clone stopped if its network cannot be set, and name what is left', async () => {
      const result = await run([clone, configure({ bridge: 'vmbr77' }), start]);
      assert.deepEqual(outcomes(result), ['succeeded', 'failed', 'dependency_failed']);
      assert.equal(cloneOf(result).status, 'stopped');
      assert.ok(
        operationResultText(result, '').endsWith(runStateMessages.stepsLeft({ steps: 'Configure, Start' })),
      );
    });

    it('act on a guessed VMID only if a clone of the run received it', async () => {
      await failClones();
      const vmid = (await run([clone])).results[0]?.new_vmid;
      const steps = [clone, { verb: 'start', vmid }, { verb: 'stop', vmid: 4_000 }];
      assert.deepEqual(outcomes(await run(steps)), ['failed', 'dependency_failed', 'skipped']);
      await service.admin('/tasks/faults/clear', {});
      assert.deepEqual(outcomes(await run(steps)), ['succeeded', 'succeeded', 'skipped']);
    });

    it('are checked for permissions before the guest exists', async () => {
      const steps = [clone, configure({ tag: 20 }), { verb: 'add_to_ha', guest_from: 0 }, start];
      const { body } = await service.request('tom', 'POST', '/operate/check', { cluster: 'lab', steps });
      assert.deepEqual(
        operationRoutes.check.reply.parse(body).results.map(({ reason }) => reason),
        [null, 'permission_missing', 'permission_missing', null],
      );
    });

    it('keep the run from starting if the key may not run them, unlike independent steps', async () => {
      const send = async (steps: unknown[]) =>
        (await service.request('tom', 'POST', '/operate', { run_uuid: randomUUID(), cluster: 'lab', steps }))
          .body;
      const byVmid = (vmid: number) => ({ ...configure({ tag: 20 }), guest_from: undefined, vmid });
      const [restore] = restoreAndStart(4_100);
      for (const first of [clone, restore])
        for (const later of [configure({ tag: 20 }), byVmid(4_100), { verb: 'add_to_ha', guest_from: 0 }])
          assert.equal((await send([first, later])).reason, 'permission_missing');
      const { run_uuid: uuid } = await send([{ verb: 'stop', vmid: 4_000 }, byVmid(4_000)]);
      assert.deepEqual(outcomes(await finished(uuid)), ['skipped', 'failed']);
    });

    it('are rejected with an invalid reference', async () => {
      for (const steps of [
        [clone, start],
        [{ verb: 'start', guest_from: 1 }, clone],
        [{ verb: 'stop', vmid: 4_000 }, configure({})],
        [clone, { verb: 'start', guest_from: 0, vmid: 4_000 }],
        [clone, { verb: 'arm_ha', guest_from: 0 }],
      ])
        assert.equal((await post(steps)).body.reason, 'dependency_invalid');
    });
  });

  describe('after a takeover', () => {
    beforeEach(startService);
    afterEach(() => service.stop());

    /** Stops the first aggregator once the first step has a task or a result. */
    async function runInterrupted(steps: object[]): Promise<IntentRun> {
      const { runs } = intentOf(0).store;
      const { saveItem } = runs;
      const stopped = new Promise<void>((resolve) => {
        runs.saveItem = (owned, item, event) => {
          if ((item.upid ?? item.ended_at_ms) !== null) resolve(intentOf(0).dispose());
          return saveItem(owned, item, event);
        };
      });
      const { body } = await post(steps, { at_once: 3 });
      await stopped;
      await intentOf(1).cleanup.runOnce();
      return finished(body.run_uuid);
    }

    it('continue on the clone', async () => {
      const { config, status } = cloneOf(await runInterrupted([clone, configure({ tag: 20 }), start]));
      assert.match(config.get('net0') ?? '', /tag=20/);
      assert.equal(status, 'running');
    });

    it('do not start the guest that has the VMID of a refused restore', async () => {
      assert.deepEqual(outcomes(await runInterrupted(restoreAndStart(4_000))), [
        'failed',
        'dependency_failed',
      ]);
    });
  });
});
