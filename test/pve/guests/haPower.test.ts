import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('power of an HA guest', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  let guest: Guest;
  before(async () => {
    guest = await lab.createStartable(layout.nodeB);
  });
  after(() => lab.destroy(guest));

  it('starts a guest through HA', async () => {
    await guest.ensureHa('stopped');
    await aggregator.expectSuccess({ operation: 'start', vmid: guest.vmid });
    assert.equal(await guest.status(), 'running');
    assert.equal((await guest.haConfig())?.state, 'started');
  });

  it('stops a guest through HA', async () => {
    await guest.ensureHa('started');
    await aggregator.expectSuccess({ operation: 'stop', vmid: guest.vmid });
    assert.equal(await guest.status(), 'stopped');
    assert.equal((await guest.haConfig())?.state, 'stopped');
  });

  it('keeps a guest running that is started right after HA was set to ignore it', async () => {
    await guest.ensureHa('stopped');
    const { vmid } = guest;
    const before = await guest.tasks();
    await aggregator.expectSuccess([
      { operation: 'set_ha_state', vmid, options: { state: 'ignored' } },
      { operation: 'start', vmid },
    ]);
    assert.equal((await guest.haConfig())?.state, 'ignored');
    assert.equal(await guest.haService(), undefined);
    // The node's resource manager would shut the guest down in its next round.
    const lastRound = async (): Promise<number | undefined> => {
      const rows = await pve.get<{ id: string; timestamp?: number }[]>('/cluster/ha/status/current');
      return rows.find(({ id }) => id === `lrm:${layout.nodeB}`)?.timestamp;
    };
    for (let round = 0; round < 2; round++) {
      const seen = await lastRound();
      await pve.until('a round of the resource manager', async () => (await lastRound()) !== seen);
    }
    assert.equal(await guest.status(), 'running');
    assert.deepEqual(
      (await guest.tasks()).filter((upid) => !before.includes(upid) && /:(qm|vz)(shutdown|stop):/.test(upid)),
      [],
    );
  });
}
