import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 6,
  define: (lab) => describe('bulk HA changes', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, settings } = lab;
  const guests: Guest[] = [];
  after(() => lab.destroy(...guests));

  it('adds six guests to HA in one run and keeps their power state', async function () {
    while (guests.length < 6)
      guests.push(await lab.createStartable(guests.length % 2 === 0 ? layout.nodeA : layout.nodeB));
    const running = guests.slice(0, settings.maxRunning);
    await Promise.all(running.map((guest) => guest.ensure('running')));
    const startedAt = performance.now();
    await aggregator.expectSuccess(guests.map(({ vmid }) => ({ operation: 'add_to_ha', vmid })));
    if (this.test) this.test.title += `: the run took ${Math.round((performance.now() - startedAt) / 1000)}s`;
    for (const guest of guests) {
      const expected = running.includes(guest) ? ['started', 'running'] : ['stopped', 'stopped'];
      assert.deepEqual([(await guest.haConfig())?.state, await guest.status()], expected);
    }
  });
}
