import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { sql } from 'kysely';
import { redactStoredTexts } from '../../../src/aggregator/store/schema/redactStoredTexts.ts';
import { redactFreeText } from '../../../src/base/redactFreeText.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { fleetSnapshotSchema } from '../../../src/contract/model/fleet.ts';
import { type NetBoxUnderTest, startStandIn } from '../../support/netbox/netboxUnderTest.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const secret = 'hunter2x';
const notes = `Database, password=${secret}\nLogin: root / ${secret}\nOwner: ops`;
const comment = `Balancer, token=correct ${secret}`;

describe('secrets in texts from Proxmox', () => {
  let netbox: NetBoxUnderTest;
  let service: IntentService;
  let upid: string;
  const lab = () => service.simulator.world.cluster('lab').world;
  const guest = () => lab().guests.get(103) ?? assert.fail();
  const resource = () => lab().store.resources.get('vm:103') ?? assert.fail();
  const group = () => lab().store.groups.get('dongle') ?? assert.fail();

  before(async () => {
    netbox = await startStandIn();
    service = await startIntentService({ netbox: { url: netbox.url, token: netbox.token } });
    guest().config.set('description', notes);
    Object.assign(guest().snapshots.get('nightly') ?? assert.fail(), { description: `password=${secret}` });
    Object.assign(resource(), { comment });
    Object.assign(group(), { comment });
    const task = lab().tasks.start('pve1', 'qmconfig', '103', Date.now());
    task.log.push(`update VM 103: -cipassword ${secret}`, `tool --password ${secret}`);
    lab().tasks.finish(task, Date.now(), `command 'tool --password ${secret}' failed: exit code 1`);
    upid = task.upid;
    await enableWrites(service);
    await service.request('mira', 'POST', '/fleet/refresh');
  });
  after(async () => {
    await service.stop();
    await netbox.stop();
  });

  const operate = async (step: object) => {
    const uuid = randomUUID();
    await service.request('mira', 'POST', '/operate', { run_uuid: uuid, cluster: 'lab', steps: [step] });
    await service.opened[0]?.waitForRuns();
    const { results } = (await service.request('mira', 'GET', `/intent/runs/${uuid}`))
      .body as unknown as IntentRun;
    return [results[0]?.status, results[0]?.reason];
  };
  const update = async (payload: object) => {
    const diffs = [{ op: 'update', kind: 'qemu', payload: { vmid: 103, ...payload } }];
    const { body, text } = await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
      run_uuid: randomUUID(),
      diffs,
    });
    assert.ok(!text.includes(secret), text);
    return (body as unknown as IntentRun).results[0]?.status;
  };

  it('are redacted on every route that returns such a text', async () => {
    const request = {
      cluster: 'lab',
      vmid: 103,
      node: 'pve1',
      kind: 'qemu',
      action: 'rollback',
      snapshot: 'nightly',
    };
    const { id } = (await service.request('mira', 'POST', '/intent/deletion-requests', request)).body;
    for (const route of [
      '/fleet',
      '/fleet/clusters/lab/guests/103',
      '/fleet/failed-tasks?since=0',
      '/fleet/history?failed=true',
      '/proxmox/cluster/ha/resources',
      '/proxmox/cluster/ha/groups',
      '/proxmox/cluster/ha/summary',
      '/operate/clusters/lab/guests/103/choices/delete_snapshot/name',
      `/intent/deletion-requests/${id}`,
      `/intent/clusters/lab/tasks/${encodeURIComponent(upid)}/log`,
      '/netbox/difference',
    ]) {
      const { text } = await service.request('tom', 'GET', route);
      assert.ok(!text.includes(secret), route);
      assert.ok(text.includes('[redacted]'), `${route}: ${text.slice(0, 300)}`);
    }
    const stored = await service.opened[0]?.writeServices?.store.approvalRequests.find(Number(id));
    assert.equal(JSON.stringify(stored).includes(secret), false);
    await service.request('mira', 'POST', `/intent/deletion-requests/${id}/reject`, {
      reason: 'end of the test',
    });
  });

  it('are in no table of the store after a user has entered them, or an earlier release has stored them', async () => {
    const options = { name: 'entered', description: notes };
    assert.deepEqual(await operate({ verb: 'snapshot', vmid: 150, options }), ['succeeded', null]);
    assert.equal(lab().guests.get(150)?.snapshots.get('entered')?.description.trim(), notes);
    assert.deepEqual(await operate({ verb: 'change_ha_resource', vmid: 101, options: { comment } }), [
      'succeeded',
      null,
    ]);
    assert.equal((await operate({ verb: 'snapshot', vmid: 999, options }))[0], 'failed');
    for (const [route, body] of Object.entries({
      silences: { vmid: 150 },
      'intentionally-off': { type: 'storage', name: 'nas' },
      acknowledgements: { alarm: 'node:lab/pve3 lost', guests: [] },
    })) {
      const { status, text } = await service.request('mira', 'POST', `/fleet/clusters/lab/${route}`, {
        ...body,
        comment,
      });
      assert.ok(status < 300 && text.includes('Balancer') && !text.includes(secret), text);
    }
    const { db, redact } = service.opened[0]?.writeServices?.store ?? assert.fail();
    const assertNoSecret = async (): Promise<void> => {
      for (const { name } of await db.introspection.getTables()) {
        const { rows } = await sql`select * from ${sql.table(name)}`.execute(db);
        assert.ok(!JSON.stringify(rows).includes(secret), name);
      }
    };
    await assertNoSecret();

    await db
      .updateTable('intent_run_items')
      .set({ options_json: JSON.stringify(options) })
      .execute();
    await redactStoredTexts(db, redact);
    await assertNoSecret();
  });

  it('survive when a client sends an HA comment back unchanged', async () => {
    const fleet = parseResponse(fleetSnapshotSchema, (await service.request('mira', 'GET', '/fleet')).body);
    const shown = fleet.groups.find(({ name }) => name === 'dongle')?.comment;
    const nodes = [{ name: 'pve3' }, { name: 'pve2' }];
    for (const step of [
      { verb: 'change_ha_group', name: 'dongle', options: { nodes, comment: shown } },
      { verb: 'change_ha_resource', vmid: 103, options: { max_restart: 5, comment: shown } },
    ])
      assert.deepEqual(await operate(step), ['succeeded', null]);
    assert.deepEqual([group().comment, resource().comment, resource().max_restart], [comment, comment, 5]);
  });

  it('are replaced by a new secret, but never by the placeholder', async () => {
    const change = (text: string) =>
      operate({ verb: 'change_ha_resource', vmid: 103, options: { comment: text } });
    assert.deepEqual(await change('token=[redacted] for the proxy'), ['failed', 'text_redacted']);
    assert.equal(resource().comment, comment);
    assert.deepEqual(await change('token=other123 for the balancer'), ['succeeded', null]);
    assert.equal(resource().comment, 'token=other123 for the balancer');
  });

  it('leave no placeholder in a guest or an HA entry that has no secret', async () => {
    const description = redactFreeText(notes);
    assert.equal(await update({ vmid: 101, description }), 'failed');
    const options = { nodes: [{ name: 'pve2' }], comment: redactFreeText(comment) };
    for (const step of [
      { verb: 'create_ha_group', name: 'copy', options },
      { verb: 'add_to_ha', vmid: 150, options: { comment: options.comment } },
    ])
      assert.deepEqual(await operate(step), ['failed', 'text_redacted']);
    const create = async (text: string) => {
      const payload = { vmid: 777, node: 'pve1', name: 'copy', description: text };
      const diffs = [{ op: 'create', kind: 'qemu', payload }];
      const reply = await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs });
      assert.equal(reply.status, 200, reply.text);
      return reply.text.includes('text_redacted');
    };
    assert.deepEqual([await create(description), await create(notes)], [true, false]);
  });

  it('survive when notes come back from an intent document or from NetBox', async () => {
    const shown = redactFreeText(notes);
    assert.equal(await update({ description: shown.replace('ops', 'dev') }), 'succeeded');
    assert.equal(await update({ notes_title: shown.split('\n')[0] }), 'skipped');
    assert.equal(await update({ notes_title: 'Old database, password=[redacted]' }), 'failed');
    assert.equal(guest().config.get('description')?.trim(), notes.replace('ops', 'dev'));
  });
});
