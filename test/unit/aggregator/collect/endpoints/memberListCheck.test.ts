import assert from 'node:assert/strict';
import { MemberListCheck } from '../../../../../src/aggregator/collect/endpoints/memberListCheck.ts';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { pveApi } from '../../../../../src/pve/api/pveApi.ts';
import { readPveList } from '../../../../../src/pve/clusterLists.ts';
import { FakeClock } from '../../../../support/fakeClock.ts';

/** What a real node still returns after `pvecm expected 1` has given it quorum. */
const status = [
  { type: 'cluster', id: 'cluster', name: 'lab', version: 3, nodes: 2, quorate: 0 },
  { type: 'node', id: 'node/pve1', name: 'pve1', nodeid: 1, local: 1, online: 1 },
  { type: 'node', id: 'node/pve2', name: 'pve2', nodeid: 2, local: 0, online: 0 },
];
const haStatus = (quorate: number, node = 'pve1') => [{ type: 'quorum', id: 'quorum', node, quorate }];

/** Returns the resulting quorum flag, and how often the HA status was requested. `current` is `null` if that fails. */
async function checkStatus(last: unknown, current: unknown): Promise<unknown[]> {
  let requestCount = 0;
  const check = new MemberListCheck(async (path) => {
    if (path !== pveApi.haStatus.template) return [];
    requestCount += 1;
    if (current === null) throw new HttpFailure('timeout', '', 'timed out');
    return current;
  }, new FakeClock(0));
  check.recordHaStatus(last);
  const { parsed } = readPveList('status', status) ?? assert.fail();
  const rows = (await check.correct(parsed, parsed.rows)) ?? parsed.rows;
  return [rows[0]?.quorate, requestCount];
}

describe('a cached status without quorum', () => {
  it('is corrected if a newer HA status of the node has quorum', async () => {
    assert.deepEqual(await checkStatus(haStatus(1), haStatus(1)), [true, 1]);
  });

  for (const [name, current] of [
    ['has no quorum', haStatus(0)],
    ['comes from another node', haStatus(1, 'pve2')],
    ['cannot be read', null],
  ] as const)
    it(`is kept if the newer HA status ${name}`, async () => {
      assert.deepEqual(await checkStatus(haStatus(1), current), [false, 1]);
    });

  it('causes no request while the HA status agrees', async () => {
    assert.deepEqual(await checkStatus(haStatus(0), haStatus(0)), [false, 0]);
  });
});
