import assert from 'node:assert/strict';
import { followTask } from '../../src/aggregator/changes/execution/tasks/followTask.ts';
import { changeServiceMessages } from '../../src/aggregator/changes/facts/changeServiceMessages.ts';
import { linkedClones } from '../../src/aggregator/changes/facts/cluster/linkedClones.ts';
import type { ClusterApi } from '../../src/aggregator/changes/facts/clusterAccess.ts';
import { formatProxmoxError } from '../../src/aggregator/changes/workflows/operations/proxmoxErrorText.ts';
import { redactText } from '../../src/base/redact.ts';
import { isPveTokenId, parsePveToken } from '../../src/contract/config/pveToken.ts';
import { parseLocalResources } from '../../src/pve/localResources.ts';
import { FakeClock } from '../support/fakeClock.ts';

/** Repeats a text to 900,000 characters, so that a regular expression with quadratic runtime times out the test. */
const repeated = (text: string): string => text.repeat(900_000 / text.length);

const fakeApi = (respond: (path: string) => unknown): ClusterApi => ({
  get: async (path) => respond(path),
  write: () => Promise.reject(new Error('Unexpected write')),
});

describe('very long external input', () => {
  it('formats a Proxmox error in linear time', () => {
    for (const filler of [repeated('.'), repeated(' ')])
      assert.ok(
        formatProxmoxError(`a${filler}b!\n`) === changeServiceMessages.proxmoxError({ error: `a${filler}b` }),
      );
  });

  it('extracts the reason for a failed migration in linear time', async () => {
    const api = fakeApi((path) =>
      path.includes('/log?')
        ? [{ n: 1, t: `ERROR: no route${repeated('.')} to host.` }]
        : { status: 'stopped', exitstatus: 'migration aborted' },
    );
    const upid = 'UPID:pve1:0001:0002:69200000:qmigrate:105:root@pam:';
    const result = await followTask(api, upid, { clock: new FakeClock(), pollMs: 1_000, timeoutMs: 1_000 });
    assert.match(result.state === 'failed' ? result.message : '', /^migration aborted: no route\.{200}/);
  });

  it('parses the volume of a guest in linear time', () => {
    const scsi0 = `local${repeated(':base-9-').repeat(4)}`;
    assert.equal(parseLocalResources('qemu', { digest: '5ab3', scsi0 })?.isLinkedClone, false);
  });

  it('finds the linked clones of a template in linear time', async () => {
    const volumes = [repeated(':base-9-').repeat(4), 'local:base-9-disk-0/vm-105-disk-0'];
    const config = { template: '1', scsi0: 'local:base-9-disk-0' };
    const api = fakeApi(() => volumes.map((volid) => ({ volid })));
    assert.deepEqual(await linkedClones(api, { vmid: 9, kind: 'qemu', node: 'pve1', config }), [105]);
  });

  it('rejects an invalid token in linear time', () => {
    const text = `${repeated('a@b!c=').repeat(4)} d`;
    assert.equal(parsePveToken(text), null);
    assert.equal(isPveTokenId(text), false);
  });

  it('redacts a log line in linear time', () => {
    for (const part of ['token-', 'QUJD', 'a@b!', 'Basic ', 'authorization ', '://a', 'PVE:a', '-----BEGIN '])
      assert.ok(redactText(`pwd=hunter2; ${repeated(part)}`).startsWith('pwd=[redacted]; '), part);
  });
});
