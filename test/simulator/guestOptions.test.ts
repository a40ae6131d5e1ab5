import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import type { TokenPermission } from '../../src/simulator/auth.ts';
import { limitedPermissions } from '../../src/simulator/limitedToken.ts';
import type { ClusterSpec } from '../../src/simulator/world/clusterSpec.ts';
import { local } from '../../src/simulator/world/defaultWorld/commonSpecs.ts';
import {
  affectedGuest,
  changesBetween,
  formatRejection,
  type OptionCall,
  type OptionEffect,
} from './support/optionCalls.ts';
import { type Row, WritingClient } from './support/writingClient.ts';

/** Calls and their effects on a real cluster with qemu-server 9.2.6, pve-container 6.1.10 and QEMU 10.0. */
const recording = readFileSync(new URL('fixtures/optionAnswers.jsonl', import.meta.url), 'utf8')
  // Windows VMs are pinned to the version of the node's QEMU.
  .replaceAll('-10.0+pve1', '-10.2')
  .replaceAll(/ at \S+ line \d+\./g, '')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as OptionCall & OptionEffect & { sequence: string });

const directory = { type: 'dir', content: 'images,rootdir', totalGib: 250, configuration: {} };
const spec: ClusterSpec = {
  name: 'options',
  release: '9.2',
  nodes: [1, 2].map((index) => ({ name: `pve${index}`, ip: `192.0.2.${index}` })),
  storages: [local, { ...directory, storage: 'data' }, { ...directory, storage: 'shared', shared: true }],
  pools: { infra: '' },
  guests: [
    { vmid: 100, name: 'web', node: 'pve1', storage: 'data', pool: 'infra', status: 'stopped' },
    { vmid: 200, type: 'lxc', name: 'vpn', node: 'pve1', storage: 'data' },
  ],
};

describe('options of simulated guests', () => {
  let pve: WritingClient;
  beforeEach(async () => {
    pve = await WritingClient.start(spec.name, { specs: [spec] });
  });
  afterEach(() => pve.close());

  async function tokenWith(permissions: readonly TokenPermission[]): Promise<Record<string, string>> {
    const created = await pve.admin('/tokens', { action: 'set', id: 'proxbox@pve!operate', permissions });
    return { authorization: `PVEAPIToken=${(created.json() as Row).token}` };
  }

  async function effectOf(call: OptionCall): Promise<OptionEffect> {
    const read = async (): Promise<Row[]> =>
      ((await pve.send('GET', `${affectedGuest(call)}/pending`)).json().data ?? []) as Row[];
    const before = await read();
    const response = await pve.send(call.method, call.path, call.params);
    const body = response.json();
    let result = response.status === 200 ? 'OK' : formatRejection(response.status, body);
    if (typeof body.data === 'string') result = await pve.taskResult(body.data);
    return { result, changes: changesBetween(before, await read()) };
  }

  for (const sequence of new Set(recording.map((step) => step.sequence)))
    it(`change as on a real cluster for ${sequence}`, async () => {
      const limited = await tokenWith(limitedPermissions());
      const differences: string[] = [];
      for (const { result, changes, ...call } of recording.filter((step) => step.sequence === sequence)) {
        pve.headers = call.isAdmin ? null : limited;
        const real = { result, changes };
        const simulated = await effectOf(call);
        if (!isDeepStrictEqual(simulated, real))
          differences.push(JSON.stringify({ path: call.path, params: call.params, real, simulated }));
      }
      assert.equal(differences.length, 0, differences.join('\n'));
    });

  it('omit the pool from the cluster resources without Pool.Audit', async () => {
    assert.equal((await pve.guest(100))?.pool, 'infra');
    pve.headers = await tokenWith([{ path: '/', privileges: ['VM.Audit'] }]);
    const guest = await pve.guest(100);
    assert.deepEqual([guest?.vmid, guest?.pool], [100, undefined]);
  });

  it('list raw LXC lines in the configuration, but not with the pending changes', async () => {
    pve.simulator.world.clusters.get(spec.name)?.world.guests.get(200)?.config.set('lxc.cap.drop', 'mknod');
    assert.deepEqual((await pve.row('/nodes/pve1/lxc/200/config')).lxc, [['lxc.cap.drop', 'mknod']]);
    assert.ok(
      (await pve.rows('/nodes/pve1/lxc/200/pending')).every(({ key }) => !String(key).startsWith('lxc')),
    );
  });

  it('need access to the storage of an imported image', async () => {
    pve.headers = await tokenWith([
      { path: '/vms', privileges: ['VM.Allocate'] },
      { path: '/storage/data', privileges: ['Datastore.AllocateSpace'] },
    ]);
    const scsi0 = 'data:0,import-from=local:import/debian-13-genericcloud-amd64.qcow2';
    assert.deepEqual(await pve.rejection('POST', '/nodes/pve1/qemu', { vmid: 101, scsi0 }), [
      403,
      'Permission check failed (/storage/local, Datastore.AllocateSpace|Datastore.Audit)',
    ]);
  });

  it('allow a clone into the only pool in which the token may allocate', async () => {
    pve.headers = await tokenWith([
      { path: '/', privileges: ['VM.Clone', 'Datastore.AllocateSpace', 'SDN.Use'] },
      { path: '/pool/infra', privileges: ['VM.Allocate'] },
    ]);
    const clone = '/nodes/pve1/qemu/100/clone';
    assert.equal((await pve.send('POST', clone, { newid: 101 })).status, 403);
    assert.equal(await pve.runTask('POST', clone, { newid: 101, pool: 'infra' }), 'OK');
  });
});
