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

  it('gives two simultaneous clones different VMIDs', async () => {
    const sources = [await lab.createVm(layout.nodeA), await lab.createVm(layout.nodeB)];
    guests.push(...sources);
    await Promise.all(
      sources.map(({ vmid }) =>
        aggregator.expectSuccess({ operation: 'clone', vmid, options: { name: `copy-of-${vmid}` } }),
      ),
    );
    for (const { vmid } of sources) assert.equal(await countClones(`copy-of-${vmid}`), 1);
  });

  it('configures and migrates a clone in the same run', async () => {
    const source = await lab.createVm(layout.nodeA);
    guests.push(source);
    await aggregator.expectSuccess([
      { operation: 'clone', vmid: source.vmid, options: { name: 'configured' } },
      {
        operation: 'configure',
        guest_from: 0,
        options: { nics: [{ key: 'net0', bridge: 'vmbr0', tag: 20 }] },
      },
      { operation: 'migrate', guest_from: 0, depends_on: [1], options: { target: layout.nodeB } },
    ]);
    assert.equal(await countClones('configured'), 1);
    assert.match(String((await guests.at(-1)?.config())?.net0), /tag=20/);
  });

  it('does not report a refused clone as done right after a successful one', async () => {
    const container = await lab.createContainer(layout.nodeB);
    guests.push(container);
    const { vmid } = container;
    await aggregator.expectSuccess({ operation: 'clone', vmid, options: { name: 'first' } });
    await container.ensure('running');
    await aggregator.expectRejected({ operation: 'clone', vmid, options: { name: 'second' } });
    assert.equal(await countClones('first'), 1);
    assert.equal(await countClones('second'), 0);
  });
}
