import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { parseSentRecord } from '../../../src/aggregator/changes/execution/runs/sentRecord.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import { putBackup, putGuest } from '../../support/putGuest.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';
import { worldOf } from './proxmoxCallCases.ts';

const node = 'pve1';

/** When the run is interrupted. `unrecorded` is a step that stored no identity, as in release 0.6.0. */
type Interruption = 'delay' | 'takeover' | 'kill' | 'unrecorded';

describe('a step whose guest an earlier step created', () => {
  let service: IntentService;
  let nextVmid = 4_000;
  before(async () => {
    service = await startIntentService();
    await enableWrites(service);
  });
  after(() => service.stop());
  const world = () => worldOf(service, 'lab');
  const guestOf = (vmid: number) => world().guests.get(vmid) ?? assert.fail();

  /** Starts a run, and calls `meanwhile` when the result of its first step is being stored. */
  async function run(route: string, body: object, interruption: Interruption, meanwhile: () => void) {
    const aggregator = service.opened[0] ?? assert.fail();
    const { store, cleanup } = aggregator.changes?.intent ?? assert.fail();
    const { saveItem } = store.runs;
    store.runs.saveItem = async (owned, item, event) => {
      if (item.ended_at_ms === null) return saveItem(owned, item, event);
      store.runs.saveItem = saveItem;
      meanwhile();
      if (interruption === 'delay') return saveItem(owned, item, event);
      const withoutIdentity = JSON.stringify({ ...parseSentRecord(item.sent_json), createdGuest: undefined });
      if (interruption !== 'kill')
        await saveItem(
          owned,
          interruption === 'takeover' ? item : { ...item, sent_json: withoutIdentity },
          event,
        );
      throw new Error('The process stopped');
    };
    const uuid = randomUUID();
    const { status, text } = await service.request('mira', 'POST', route, {
      run_uuid: uuid,
      ...body,
    });
    assert.ok(status < 300, text);
    await aggregator.waitForRuns();
    await cleanup.runOnce();
    const done = await eventually(
      () => store.runs.find(uuid),
      (found) => found?.run.state === 'done',
    );
    return done?.items.map((item) => item.reason ?? item.status);
  }
  function replace(vmid: number, name: string): void {
    const { type } = guestOf(vmid);
    removeGuest(world(), guestOf(vmid));
    putGuest(world(), { vmid, node, type, name, status: 'stopped' });
  }
  /** Lists a deletion that is later than any task of the test. */
  function logDeletion(vmid: number): void {
    const atMs = Date.now() + 600_000;
    world().tasks.finish(world().tasks.start(node, 'qmdestroy', String(vmid), atMs), atMs, 'OK');
  }

  for (const type of ['qemu', 'lxc'] as const)
    for (const verb of ['restore', 'clone'])
      for (const interruption of ['delay', 'takeover', 'kill', 'unrecorded'] as const)
        it(`acts only on the ${type} guest of its ${verb} (${interruption})`, async () => {
          const source = putGuest(world(), {
            vmid: nextVmid++,
            node,
            type,
            name: 'app',
            status: 'stopped',
          }).vmid;
          const backup = putBackup(world(), source);
          const attempt = async (meanwhile: (vmid: number) => void) => {
            const vmid = nextVmid++;
            const steps = [
              verb === 'clone'
                ? { verb, vmid: source, options: { name: 'app', newid: String(vmid) } }
                : { verb, vmid, node, options: { backup } },
              { verb: 'configure', guest_from: 0, options: { nics: [{ key: 'net0', tag: 20 }] } },
              { verb: 'start', vmid, depends_on: [0] },
            ];
            const results = await run('/operate', { cluster: 'lab', steps, at_once: 1 }, interruption, () =>
              meanwhile(vmid),
            );
            const { status, config } = guestOf(vmid);
            return [results?.slice(1), status, config.get('net0')?.includes('tag=20')];
          };
          const refused = [['guest_replaced', 'guest_replaced'], 'stopped', false];
          const hasIdentity = interruption === 'delay' || interruption === 'takeover';
          assert.deepEqual(await attempt(() => undefined), [['succeeded', 'succeeded'], 'running', true]);
          assert.deepEqual(await attempt((vmid) => replace(vmid, hasIdentity ? 'app' : 'other')), refused);
          assert.deepEqual(await attempt(logDeletion), refused);
        });

  const entry = (vmid: number) => {
    const template = putGuest(world(), { vmid: nextVmid++, node, status: 'stopped', template: true });
    return {
      op: 'create',
      kind: 'qemu',
      payload: {
        vmid,
        node,
        name: `app-${vmid}`,
        template_vmid: template.vmid,
        cores: 3,
        ha: { state: 'stopped' },
      },
    };
  };

  it("does not add a namesake of a document's new guest to HA", async () => {
    const vmid = nextVmid++;
    const results = await run('/intent/apply?cluster=lab', { diffs: [entry(vmid)] }, 'delay', () =>
      replace(vmid, `app-${vmid}`),
    );
    assert.deepEqual(results, ['succeeded', 'guest_replaced']);
  });

  it("does not send the settings of a document's clone after its deletion", async () => {
    const vmid = nextVmid++;
    logDeletion(vmid);
    assert.deepEqual(
      await run('/intent/apply?cluster=lab', { diffs: [entry(vmid)] }, 'delay', () => undefined),
      ['guest_replaced', 'dependency_failed'],
    );
  });
});
