import assert from 'node:assert/strict';
import { severityOf } from '../../../../src/domain/alarms/alarm.ts';
import { buildNode } from '../../../support/fleetBuilders.ts';
import { openAlarmFixture } from './support.ts';

const gib = 2 ** 30;
const storages = [{ name: 'tank', shared: false, available: true, type: 'zfspool' }];

describe('the memory alarm of a full node with ZFS', () => {
  for (const [title, zfsCacheBytes, expected] of [
    ['is not raised if the cache can shrink', 40 * gib, []],
    ['is critical if the cache has already shrunk', 2 * gib, ['critical']],
    ['is only a warning if the size of the cache is unknown', null, ['warning']],
  ] as const)
    it(title, async () => {
      const fixture = await openAlarmFixture();
      const memory = { memoryBytes: 63 * gib, maxMemoryBytes: 64 * gib, zfsCacheBytes };
      await fixture.change({}, { nodes: [buildNode('pve1', { ...memory, storages })] });
      for (let second = 0; second < 130; second += 1) await fixture.change({});
      const alarms = fixture.alarms().filter(({ kind }) => kind === 'nodeExhausted');
      assert.deepEqual(alarms.map(severityOf), expected);
      fixture.close();
    });
});
