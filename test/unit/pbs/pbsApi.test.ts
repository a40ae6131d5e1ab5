import assert from 'node:assert/strict';
import { groupBy } from '../../../src/base/groupBy.ts';
import { parsePastedPbsToken } from '../../../src/contract/config/pbsToken.ts';
import { passesGroupFilters } from '../../../src/pbs/groupFilter.ts';
import { pbsApi } from '../../../src/pbs/pbsApi.ts';
import { hasPbsPrivilege } from '../../../src/pbs/pbsPermissions.ts';
import { parsePbsUpid } from '../../../src/pbs/pbsUpid.ts';
import { answerBackupServer } from '../../../src/simulator/backupServer/backupServerRoutes.ts';
import { SimBackupServer } from '../../../src/simulator/backupServer/simBackupServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { readCompressedFixture } from '../../support/fixtureFiles.ts';

const readers = Object.values(pbsApi);

/** Returns the successful responses of a real server, by the template of their path. */
function readRecordings(): { template: string; data: unknown }[] {
  return readCompressedFixture<{ path: string; data: unknown }[]>('backupServerReplies').map(
    ({ path, data }) => ({
      template: path.replace(/\?.*/, '').replace(/^(\/admin\/datastore\/)[^/]+/, '$1{store}'),
      data,
    }),
  );
}

describe('the API of a backup server', () => {
  it('parses every row that a real server returned', () => {
    const recordings = readRecordings().filter(({ template }) =>
      readers.some((reader) => reader.template === template),
    );
    assert.ok(recordings.length > 50);
    for (const { template, data } of recordings) {
      const parsed = readers.find((reader) => reader.template === template)?.parse(data);
      assert.ok(parsed != null, template);
      if (Array.isArray(data)) assert.partialDeepStrictEqual(parsed, { dropped: 0 }, template);
    }
  });

  it('is simulated without a field that a real server does not return', () => {
    const server = new SimBackupServer('pbs', new FakeClock());
    server.group('main', 'vm/100').snapshots.push({ time: 1, size: 1, fingerprint: 'aa' });
    const sync = { remote: server, remoteStore: 'copy', isPush: true };
    for (const type of ['verify', 'prune', 'gc', 'sync'] as const)
      server.run(server.addJob({ type, id: type, store: 'main', ...(type === 'sync' && { sync }) }));
    const fieldsOf = (data: unknown): string[] =>
      [data].flat().flatMap((row) => Object.keys(JSON.parse(JSON.stringify(row))));
    for (const [template, responses] of groupBy(readRecordings(), (recording) => recording.template)) {
      if (!readers.some((reader) => reader.template === template)) continue;
      const real = new Set(responses.flatMap(({ data }) => fieldsOf(data)));
      const query = new URLSearchParams(template === '/admin/sync' ? { 'sync-direction': 'all' } : {});
      const simulated = fieldsOf(answerBackupServer(server, template.replace('{store}', 'main'), query));
      assert.deepEqual(
        simulated.filter((field) => !real.has(field)),
        [],
        template,
      );
    }
  });

  it('names the node and the datastore in the task ID of a verification', () => {
    const upid = String.raw`UPID:pbs1:000006D4:000A4E50:00000007:6B34E857:verificationjob:my\x2dstore\x3averify\x2dmain:admin@pbs!lab:`;
    assert.deepEqual(parsePbsUpid(upid), { node: 'pbs1', startSeconds: 0x6b34e857, datastore: 'my-store' });
  });

  it('applies the include and exclude filters of a sync', () => {
    const cases = [
      [[], true],
      [['type:ct'], false],
      [['type:ct', 'include:regex:^vm/1'], true],
      [['type:vm', 'exclude:group:vm/100'], false],
      [['exclude:type:ct'], true],
      [['regex:(?P<id>100)'], null],
    ] as const;
    for (const [filters, expected] of cases)
      assert.equal(passesGroupFilters('vm/100', filters), expected, filters.join());
  });

  it('grants a privilege below a path only if it propagates', () => {
    const permissions = {
      '/datastore/a': { Audit: false },
      '/datastore/b': { Audit: true },
      '/': { Audit: true },
    };
    const paths = ['/datastore/a', '/datastore/a/ns', '/datastore/b/ns', '/datastore/c'];
    assert.deepEqual(
      paths.map((path) => hasPbsPrivilege(permissions, path, 'Audit')),
      [true, false, true, false],
    );
  });

  it('accepts a token as the server prints it, and in the notation of Proxmox VE', () => {
    const secret = '0f9a598a-a5a1-49f3-bfa9-259d2e89d6b8';
    for (const text of [
      `Result: { "tokenid": "me@pbs!t", "value": "${secret}" }`,
      `me@pbs!t=${secret}`,
      secret,
    ])
      assert.equal(parsePastedPbsToken(text, text === secret ? 'me@pbs!t' : undefined), `me@pbs!t:${secret}`);
    assert.equal(parsePastedPbsToken('me@pbs!t'), null);
  });
});
