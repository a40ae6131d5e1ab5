import assert from 'node:assert/strict';
import { runSchema } from '../../../src/contract/intent/run.ts';
import { outageCheckSchema } from '../../../src/contract/model/nodeOutage.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('a node whose outage would block Ceph', () => {
  const cluster = 'rack';
  const node = 'rack-n02';
  let service: IntentService;
  let risk: string;
  const request = (method: 'GET' | 'POST', route: string, body?: object) =>
    service.request('mira', method, route, body);
  const reboot = (accepted: string[]) => ({
    cluster,
    steps: [{ verb: 'reboot_node', node, options: { accept_risks: accepted } }],
  });

  before(async () => {
    service = await startIntentService({ hasRack: true, taskPollMs: 100 });
    await enableWrites(service, [cluster]);
    for (const osd of service.simulator.world.cluster(cluster).world.ceph?.osds ?? [])
      osd.isStopped = osd.node === 'rack-n03';
    const { body } = await request('GET', `/fleet/clusters/${cluster}/nodes/${node}/outage-check`);
    risk =
      parseResponse(outageCheckSchema, body).risks.find(({ kind }) => kind === 'ceph_io')?.text ??
      assert.fail();
  });
  after(() => service.stop());

  it('gets the same answer from readiness, the step check, the drain plan and the rolling preview', async () => {
    const replies = await Promise.all([
      request('POST', '/fleet/maintenance-readiness', { cluster, node }),
      request('POST', '/operate/check', reboot([])),
      request('GET', `/operate/clusters/${cluster}/nodes/${node}/drain`),
      request('POST', '/rolling-updates/preview', { cluster, mode: 'reboot', nodes: [node] }),
    ]);
    for (const { text } of replies) assert.ok(text.includes(risk), text);
    assert.equal(replies[0].body.answer, 'blocked');
  });

  it('is rebooted only with an acceptance, which the journal records', async () => {
    const statusOf = async (uuid: string, accepted: string[]) => {
      await request('POST', '/operate', { run_uuid: uuid, ...reboot(accepted) });
      const read = async () => parseResponse(runSchema, (await request('GET', `/intent/runs/${uuid}`)).body);
      return (await eventually(read, ({ state }) => state === 'done')).overall;
    };
    assert.deepEqual(
      [await statusOf('refused', []), await statusOf('accepted', ['ceph_io'])],
      ['failed', 'succeeded'],
    );
    const { text } = await request('GET', '/audit?action=operate_reboot_node');
    assert.ok(text.includes(risk) && text.includes('"accepted":true'), text);
  });
});
