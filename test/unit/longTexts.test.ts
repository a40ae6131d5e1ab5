import assert from 'node:assert/strict';
import type { ClusterApi } from '../../src/aggregator/changes/intentCluster.ts';
import { formatProxmoxError } from '../../src/aggregator/changes/operations/proxmoxErrorText.ts';
import { linkedClones } from '../../src/aggregator/changes/probe/linkedClones.ts';
import { followTask } from '../../src/aggregator/changes/tasks/followTask.ts';
import { redactText } from '../../src/base/redact.ts';
import { isPveTokenId, parsePveToken } from '../../src/contract/pveToken.ts';
import { parseLocalResources } from '../../src/pve/localResources.ts';
import { FakeClock } from '../support/fakeClock.ts';

/** So long that a pattern which begins anew at each repetition takes minutes, and the test runs out of time. */
const runOf = (text: string): string => text.repeat(900_000 / text.length);

const apiOf = (answer: (path: string) => unknown): ClusterApi => ({
  get: async (path) => answer(path),
  write: () => Promise.reject(new Error('nothing is written')),
});

describe('a long text from outside is read once', () => {
  it('as an error of Proxmox', () => {
    for (const run of [runOf('.'), runOf(' ')])
      assert.ok(formatProxmoxError(`a${run}b!\n`) === `Proxmox: a${run}b.`);
  });

  it('as the reason of a failed migration', async () => {
    const api = apiOf((path) =>
      path.includes('/log?')
        ? [{ n: 1, t: `ERROR: no route${runOf('.')} to host.` }]
        : { status: 'stopped', exitstatus: 'migration aborted' },
    );
    const upid = 'UPID:pve1:0001:0002:69200000:qmigrate:105:root@pam:';
    const end = await followTask(api, upid, { clock: new FakeClock(), pollMs: 1_000, timeoutMs: 1_000 });
    assert.match(end.state === 'failed' ? end.message : '', /^migration aborted: no route\.{200}/);
  });

  it('as the volume of a guest', () => {
    const scsi0 = `local${runOf(':base-9-').repeat(4)}`;
    assert.equal(parseLocalResources('qemu', { digest: '5ab3', scsi0 })?.isLinkedClone, false);
  });

  it('as a volume beside a template', async () => {
    const volumes = [runOf(':base-9-').repeat(4), 'local:base-9-disk-0/vm-105-disk-0'];
    const config = { template: '1', scsi0: 'local:base-9-disk-0' };
    const api = apiOf(() => volumes.map((volid) => ({ volid })));
    assert.deepEqual(await linkedClones(api, { vmid: 9, kind: 'qemu', node: 'pve1', config }), [105]);
  });

  it('as a token', () => {
    const text = `${runOf('a@b!c=').repeat(4)} d`;
    assert.equal(parsePveToken(text), null);
    assert.equal(isPveTokenId(text), false);
  });

  it('as a line of the log', () => {
    for (const part of ['token-', 'QUJD', 'a@b!', 'Basic ', 'authorization ', '://a', 'PVE:a', '-----BEGIN '])
      assert.ok(redactText(`pwd=hunter2 ${runOf(part)}`).startsWith('pwd=[redacted] '), part);
  });
});
