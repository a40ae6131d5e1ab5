import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 1,
  define: (lab) => describe('clone', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout } = lab;
  let guests: Guest[] = [];
  afterEach(async () => {
    await lab.destroy(...guests);
    guests = [];
  });

  async function countClones(name: string): Promise<number> {
    const found = await lab.findByName(name);
    guests.push(...found);
    return found.length;
  }

  it('clones a container', async () => {
    const container = await lab.createContainer(layout.nodeB);
    guests.push(container);
    const { vmid } = container;
    await aggregator.succeed({ verb: 'clone', vmid, options: { name: 'first' } });
    assert.equal(await countClones('first'), 1);
  });
}
