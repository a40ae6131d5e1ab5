import assert from 'node:assert/strict';
import { WorldProbe } from './support/worldProbe.ts';

describe('the HA daemons of a healthy cluster', () => {
  let probe: WorldProbe;
  afterEach(() => probe.dispose());

  function assertAlive(): void {
    const rows = probe.rows('lab', 'pve1', '/cluster/ha/status/current');
    const daemons = rows.filter(({ type }) => type === 'lrm' || type === 'master');
    assert.equal(daemons.length, 4);
    for (const { status } of daemons) assert.doesNotMatch(String(status), /dead/);
  }

  for (const speed of [1, 10, 50, 200]) {
    it(`are alive from the start at speed ${speed}`, () => {
      probe = new WorldProbe(speed);
      assertAlive();
    });

    it(`are alive after the process has stalled at speed ${speed}`, async () => {
      probe = new WorldProbe(speed);
      await probe.advanceSeconds(2);
      probe.clock.sleep(60_000);
      assertAlive();
    });
  }
});
