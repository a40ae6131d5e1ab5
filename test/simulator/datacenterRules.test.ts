import assert from 'node:assert/strict';
import { HttpFailure } from '../../src/http/httpFailure.ts';
import { pveApi } from '../../src/pve/api/pveApi.ts';
import { local } from '../../src/simulator/world/defaultWorld/commonSpecs.ts';
import { removeGuest } from '../../src/simulator/world/guestLifecycle.ts';
import { SimulatedCluster } from '../support/alarmSimulation/simulatedCluster.ts';
import { type DatacenterReply, datacenterReplies } from '../support/datacenterReplies.ts';
import { putBackup, putGuest } from '../support/putGuest.ts';

const auditor = ['Sys.Audit', 'VM.Audit', 'Datastore.Audit'];
const privileges = {
  all: null,
  watch: auditor,
  operate: [...auditor, 'VM.Backup', 'Datastore.AllocateSpace', 'VM.Config.Network'],
  editor: [...auditor, 'VM.Config.Cloudinit', 'VM.Snapshot'],
};
const contents = { vmonly: 'vm-vol', stateonly: 'vm-state', ctonly: 'ct-vol,backup' };
const node = 'sim-n01';

describe('the rules of a simulated 9.3 datacenter', () => {
  let host: SimulatedCluster;
  let files: Record<string, string>;
  before(() => {
    const storages = Object.entries(contents).map(([storage, content]) => ({
      ...local,
      storage,
      content,
      files: [],
    }));
    host = new SimulatedCluster({
      nodes: 1,
      guests: 0,
      ha: 0,
      release: '9.3',
      customize: (spec) => ({ ...spec, storages: [{ ...local, content: 'rootdir,vztmpl' }, ...storages] }),
    });
    const world = host.actualState;
    const stopped = { node, status: 'stopped' } as const;
    putGuest(world, { ...stopped, vmid: 7000, type: 'lxc', storage: 'ctonly' });
    const { snapshots, config } = putGuest(world, { ...stopped, vmid: 7001, storage: 'vmonly' });
    snapshots.set('ram', { takenAtSeconds: 0, description: '', includesMemory: true, parent: null, config });
    removeGuest(world, putGuest(world, { ...stopped, vmid: 7005, storage: 'vmonly' }));
    files = {
      nas:
        world.volumes.listByStorage(node, 'local').find(({ content }) => content === 'vztmpl')?.volid ?? '',
      ctonly: putBackup(world, 7000, { storage: 'ctonly' }),
    };
  });
  after(() => host.dispose());

  function send({ nextId, token, method, path, params }: DatacenterReply): Promise<unknown> {
    const options = nextId?.split(',').map((pair) => pair.split('='));
    host.actualState.nextId =
      options && Object.fromEntries(options.map(([key, value]) => [key, Number(value)]));
    const granted = privileges[token];
    host.setPermissions(granted && [{ path: '/', privileges: granted }]);
    const api = host.endpoints[0] ?? assert.fail();
    const target = path.replace('solo', node);
    const ostemplate = files[String(params.ostemplate).split(':')[0] ?? ''];
    const query = new URLSearchParams(
      Object.entries(params).map(([key, value]): [string, string] => [key, String(value)]),
    );
    return method === 'GET'
      ? api.get(query.size === 0 ? target : `${target}?${query}`)
      : api.write(method, target, { ...params, ...(ostemplate && { ostemplate }) });
  }

  for (const reply of datacenterReplies.filter(
    ({ path }) => !['/storage', '/cluster/options'].includes(path),
  )) {
    const { nextId = 'no option', token, method, path, params, status, body, exitStatus } = reply;
    it(`give ${status} for ${method} ${path} ${JSON.stringify(params)} with ${nextId}, as "${token}"`, async () => {
      if (status !== 200)
        return assert.rejects(send(reply), (error) => {
          assert.ok(error instanceof HttpFailure);
          assert.equal(error.httpStatus, status, error.message);
          for (const text of [body.message ?? '', ...Object.values(body.errors ?? {})])
            assert.ok(error.message.includes(text.trim()), error.message);
          return true;
        });
      const data = await send(reply);
      if (path === '/cluster/nextid') assert.equal(data, body.data);
      if (exitStatus === undefined) return;
      await host.clock.advance(5_000);
      const task = await pveApi.taskStatus.read(host.operatorApi, { node, upid: String(data) });
      assert.equal(task.exitstatus, exitStatus);
    });
  }
});
