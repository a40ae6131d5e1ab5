import assert from 'node:assert/strict';
import { clusterSchema } from '../../../src/contract/model/cluster.ts';
import { stepCheckSchema } from '../../../src/contract/operate/operationRoutes.ts';
import { rollingPreviewSchema } from '../../../src/contract/rolling/rollingPreview.ts';
import { type RollingUpdate, rollingUpdateSchema } from '../../../src/contract/rolling/rollingUpdate.ts';
import { installUpdates } from '../../../src/simulator/world/packages.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import { eventually } from '../harness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

describe('a rolling update on two aggregators that share a store', () => {
  const node = 'rack-n01';
  let service: IntentService;
  before(async () => {
    service = await startIntentService({
      hasRack: true,
      processes: 2,
      pollIntervalMs: 1_000,
      taskPollMs: 100,
    });
    await enableWrites(service, ['rack']);
  });
  after(() => service.stop());

  const post = (route: string, body?: object, process = 0) =>
    service.request('mira', 'POST', `/rolling-updates${route}`, body, process);
  const untilState = (state: RollingUpdate['state']): Promise<RollingUpdate> =>
    eventually(
      async () =>
        parseResponse(
          rollingUpdateSchema,
          (await service.request('tom', 'GET', '/rolling-updates/one', undefined, 1)).body,
        ),
      (run) => run.state === state,
    );

  const progress = async () => {
    const { body } = await service.request('tom', 'GET', '/fleet', undefined, 1);
    return parseResponse(clusterSchema.array(), body.clusters).find(({ key }) => key === 'rack')
      ?.rollingUpdate;
  };

  /** Returns why this node cannot be rebooted, and why another one cannot be rebooted or shut down. */
  const powerRefusals = async (): Promise<(string | null)[]> => {
    const steps = [
      { verb: 'reboot_node', node, options: {} },
      { verb: 'reboot_node', node: 'rack-n02', options: {} },
      { verb: 'shut_down_node', node: 'rack-n02', options: {} },
    ];
    const { body, status, text } = await service.request(
      'mira',
      'POST',
      '/operate/check',
      { cluster: 'rack', steps },
      1,
    );
    assert.equal(status, 200, text);
    return stepCheckSchema
      .array()
      .parse(body.results)
      .map(({ reason }) => reason);
  };

  it('rejects invalid requests', async () => {
    const replies = await Promise.all([
      post('/preview', { cluster: 'rack', mode: 'upgrade' }),
      post('/preview', { cluster: 'rack', mode: 'reboot', nodes: ['ghost'] }),
      post('', { run_uuid: 'x', cluster: 'rack', preview_id: 'guess' }),
      post('/missing/cancel'),
    ]);
    assert.deepEqual(
      replies.map(({ status }) => status),
      [422, 404, 409, 404],
    );
  });

  it('is started on one, and followed and controlled on the other', async () => {
    const { world } = service.simulator.world.cluster('rack');
    const preview = parseResponse(
      rollingPreviewSchema,
      (await post('/preview', { cluster: 'rack', mode: 'update', nodes: [node] })).body,
    );
    const request = { run_uuid: 'one', cluster: 'rack', preview_id: preview.preview_id };
    assert.equal((await post('', request)).status, 202);
    assert.equal((await post('', { ...request, run_uuid: 'two' }, 1)).body.reason, 'rolling_update_active');
    assert.equal((await untilState('waiting_for_user')).manual_step?.step, 'update');
    assert.deepEqual(
      [world.ceph?.flags, world.store.guestNodes.get(100)],
      [['noout'], preview.nodes[0]?.guests[0]?.target],
    );
    assert.deepEqual(await eventually(progress, Boolean), { mode: 'update', position: 1, total: 1 });
    assert.deepEqual(await powerRefusals(), [null, 'rolling_update_active', 'rolling_update_active']);
    assert.equal((await post('/one/pause', undefined, 1)).body.state, 'paused');
    assert.deepEqual(await powerRefusals(), [null, null, null]);
    await eventually(
      () => service.request('tom', 'GET', '/fleet/alarms?cluster=rack', undefined, 1),
      ({ text }) => text.includes('rollingUpdatePaused'),
    );
    await post('/one/resume', undefined, 1);
    await untilState('waiting_for_user');
    installUpdates(world.nodes.get(node)?.packages ?? assert.fail());
    assert.equal((await post('/one/confirm', { node, step: 'update' }, 1)).status, 200);
    assert.deepEqual((await untilState('succeeded')).leftovers, []);
    assert.deepEqual([world.ceph?.flags, world.store.guestNodes.get(100)], [[], node]);
    assert.equal((await post('/one/resume')).body.reason, 'run_ended');
    assert.deepEqual(await powerRefusals(), [null, null, null]);
    await eventually(progress, (run) => run === undefined);
    const listed = await service.request('tom', 'GET', '/rolling-updates?active=true');
    assert.deepEqual(listed.body.rolling_updates, []);
  });
});
