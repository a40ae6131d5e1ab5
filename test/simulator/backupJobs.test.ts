import assert from 'node:assert/strict';
import { WritingClient } from './support/writingClient.ts';

type Fields = Record<string, string | number>;

describe('simulated backup jobs', () => {
  let pve: WritingClient;
  let count = 0;
  before(async () => {
    pve = await WritingClient.start('lab');
  });
  after(() => pve.close());

  const settings = { storage: 'nas', schedule: 'sat 02:00', comment: 'kept', node: 'pve1' };
  async function create(fields: Fields): Promise<string> {
    const id = `job${count++}`;
    await pve.sendAccepted('POST', '/cluster/backup', { id, ...settings, ...fields });
    return id;
  }
  const read = async (id: string) => (await pve.rows('/cluster/backup')).find((row) => row.id === id);

  const edits: readonly (readonly [before: Fields, request: Fields, after: Fields])[] = [
    [{ all: 1, exclude: '200' }, { vmid: '201' }, { vmid: '201' }],
    [{ vmid: '201' }, { exclude: '202' }, { all: 1, exclude: '202' }],
    [{ vmid: '201' }, { exclude: '' }, { all: 1 }],
    [{ exclude: '200' }, { exclude: '201' }, { all: 1, exclude: '201' }],
    [{ exclude: '200' }, { all: 1 }, { all: 1, exclude: '200' }],
    [{ exclude: '200' }, { delete: 'exclude' }, { all: 1 }],
    [{ vmid: '200,200' }, { enabled: 0 }, { vmid: '200,200' }],
  ];
  for (const [before, request, after] of edits)
    it(`turn ${JSON.stringify(before)} into ${JSON.stringify(after)} for ${JSON.stringify(request)}`, async () => {
      const id = await create(before);
      await pve.sendAccepted('PUT', `/cluster/backup/${id}`, request);
      const { vmid, all, exclude, storage, schedule, comment, node } = (await read(id)) ?? {};
      assert.deepEqual(
        { vmid, all, exclude, storage, schedule, comment, node },
        { vmid: undefined, all: undefined, exclude: undefined, ...after, ...settings },
      );
    });

  it('refuse a digest, a script, an empty selection and a used ID', async () => {
    const id = await create({ vmid: '110' });
    const before = await read(id);
    for (const request of [
      { digest: 'a' },
      { script: '/x' },
      { delete: 'vmid' },
      { delete: 'schedule' },
    ] as Fields[])
      await assert.rejects(pve.sendAccepted('PUT', `/cluster/backup/${id}`, request));
    await assert.rejects(create({ id, all: 1 }));
    assert.deepEqual(await read(id), before);
  });

  it('are deleted with their last guest if it is purged', async () => {
    const only = await create({ vmid: '150' });
    const shared = await create({ vmid: '110,150' });
    assert.equal(await pve.runTask('DELETE', '/nodes/pve1/qemu/150', { purge: 1 }), 'OK');
    assert.deepEqual([await read(only), (await read(shared))?.vmid], [undefined, '110']);
  });
});
