import assert from 'node:assert/strict';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('HA groups', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  const name = `${lab.tag}-group`;
  const readGroup = async () =>
    (await pve.get<Record<string, string | number>[]>('/cluster/ha/groups')).find(
      ({ group }) => group === name,
    );

  it('creates, changes and deletes a group', async function () {
    if (layout.hasHaRules)
      lab.skip(this, 'Proxmox VE 9 has no HA groups', [
        'create_ha_group',
        'change_ha_group',
        'delete_ha_group',
      ]);
    const a = { name: layout.nodeA };
    const b = { name: layout.nodeB, priority: 2 };
    await aggregator.expectSuccess({ operation: 'create_ha_group', name, options: { nodes: [a] } });
    assert.equal((await readGroup())?.nodes, a.name);
    await aggregator.expectSuccess({
      operation: 'change_ha_group',
      name,
      options: { nodes: [b], restricted: true },
    });
    const changed = await readGroup();
    assert.deepEqual([changed?.nodes, Number(changed?.restricted)], [`${b.name}:2`, 1]);
    await aggregator.expectSuccess({ operation: 'delete_ha_group', name });
    assert.equal(await readGroup(), undefined);
  });
}
