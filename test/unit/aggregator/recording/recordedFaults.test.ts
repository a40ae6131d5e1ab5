import assert from 'node:assert/strict';
import { replay } from '../../../support/recordings/replay.ts';

const recordingFile = (name: string): URL =>
  new URL(`../../../support/fixtures/recordings/${name}.json`, import.meta.url);

describe('a recorded fault', function () {
  this.timeout(60_000);

  it('is reported as a partition if a node has left the cluster but still responds', async () => {
    const { alarms } = await replay(recordingFile('simulated-node-isolated'));
    assert.ok(alarms.some(({ kind }) => kind === 'partitioned'));
  });
});
