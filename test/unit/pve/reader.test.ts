import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { pveApi } from '../../../src/pve/api/pveApi.ts';

const task = { upid: 'UPID:pve1:1:1:1:qmstart:100:root@pam:', type: 'qmstart' };
const replying = (data: unknown) => () => Promise.resolve(data);

describe('the Proxmox readers', () => {
  it('encode their parameters, and send no other property', () => {
    const guest = { node: 'a/b', kind: 'qemu', vmid: 100, snapshot: 'x&y', name: 'web', current: undefined };
    assert.equal(pveApi.guestConfig.path(guest), '/nodes/a%2Fb/qemu/100/config?snapshot=x%26y');
  });

  it('count malformed rows, and keep the others', async () => {
    const { rows, dropped } = await pveApi.nodeTasks.read(replying([task, {}]), { node: 'pve1' });
    assert.deepEqual({ kept: rows.length, dropped }, { kept: 1, dropped: 1 });
  });

  it('report a list that has reached its limit', async () => {
    const read = (limit: number) => pveApi.nodeTasks.read(replying([task, {}]), { node: 'pve1', limit });
    assert.equal((await read(2)).isTruncated, true);
    assert.equal((await read(3)).isTruncated, false);
  });

  it('refuse a list with a malformed row if every row is needed', async () => {
    await assert.rejects(pveApi.nodeTasks.readAll(replying([task, {}]), { node: 'pve1' }), {
      code: 'unexpectedShape',
    });
  });

  it('never take a malformed response for an empty list', async () => {
    await assert.rejects(pveApi.backupJobs.read(replying({})), { code: 'unexpectedShape' });
  });

  it('accept the answer of an agent that knows no name for its system', async () => {
    const reply = replying({ result: { machine: 'x86_64' } });
    assert.deepEqual(await pveApi.agentOsInfo.read(reply, { node: 'pve1', vmid: 100 }), { name: null });
  });

  it('exist once per endpoint', () => {
    const templates = Object.values(pveApi).map(({ template }) => template);
    assert.deepEqual([...new Set(templates)], templates);
  });

  it('are the only source of paths for reading', () => {
    const ownPath =
      /\bget\w*\(\s*['`](?:\/(?:cluster|nodes|storage|access|pools|version)|\$\{\w+Path\()|\/nodes\/\$\{encode/;
    const files = globSync(`${import.meta.dirname}/../../../src/{aggregator,cli}/**/*.ts`);
    assert.ok(files.length > 0);
    assert.deepEqual(
      files.filter((file) => ownPath.test(readFileSync(file, 'utf8'))),
      [],
    );
  });
});
