import assert from 'node:assert/strict';
import type { Guest } from '../support/guest.ts';
import type { AcceptanceTests, Lab } from '../support/lab.ts';

export default {
  runningGuests: 0,
  define: (lab) => describe('HA rules', () => defineTests(lab)),
} satisfies AcceptanceTests;

function defineTests(lab: Lab): void {
  const { aggregator, layout, pve } = lab;
  const operations = ['create_ha_rule', 'change_ha_rule', 'delete_ha_rule'] as const;
  const vms: Guest[] = [];
  after(() => lab.destroy(...vms));

  /** Returns the IDs of two stopped HA resources. */
  async function resources(context: Mocha.Context): Promise<string[]> {
    if (!layout.hasHaRules) lab.skip(context, 'Proxmox VE 8 has no HA rules', operations);
    while (vms.length < 2) vms.push(await lab.createVm(vms.length === 0 ? layout.nodeA : layout.nodeB));
    await Promise.all(vms.map((vm) => vm.ensureHa('stopped')));
    return vms.map(({ sid }) => sid);
  }

  const readRule = async (name: string) =>
    (await pve.get<Record<string, string | number>[]>('/cluster/ha/rules')).find(({ rule }) => rule === name);

  it('creates, changes and deletes a node affinity rule', async function () {
    const rule = { type: 'node-affinity', resources: (await resources(this)).slice(0, 1) };
    const name = `${lab.tag}-nodes`;
    const a = { name: layout.nodeA };
    const b = { name: layout.nodeB };
    await aggregator.expectSuccess({ operation: 'create_ha_rule', name, options: { ...rule, nodes: [a] } });
    const created = await readRule(name);
    assert.deepEqual([created?.nodes, created?.resources], [a.name, rule.resources[0]]);
    await aggregator.expectSuccess({
      operation: 'change_ha_rule',
      name,
      options: { ...rule, nodes: [a, b], strict: true },
    });
    const changed = await readRule(name);
    assert.deepEqual(String(changed?.nodes).split(',').sort(), [a.name, b.name].sort());
    assert.equal(Number(changed?.strict), 1);
    await aggregator.expectSuccess({ operation: 'delete_ha_rule', name });
    assert.equal(await readRule(name), undefined);
  });

  it('lets a rule take the guest of a disabled rule, which a document needs for a swap', async function () {
    const rule = {
      type: 'node-affinity',
      resources: (await resources(this)).slice(0, 1),
      nodes: [{ name: layout.nodeA }],
    };
    const first = `${lab.tag}-first`;
    const second = `${lab.tag}-second`;
    await aggregator.expectSuccess([
      { operation: 'create_ha_rule', name: first, options: { ...rule, disabled: true } },
      { operation: 'create_ha_rule', name: second, options: rule },
      { operation: 'delete_ha_rule', name: first },
      { operation: 'delete_ha_rule', name: second },
    ]);
  });

  it('saves any text as the comment of a rule', async function () {
    const rule = { type: 'resource-affinity', affinity: 'negative', resources: await resources(this) };
    const name = `${lab.tag}-apart`;
    const comment = 'Zähler: 5 €, 50%41';
    await aggregator.expectSuccess({ operation: 'create_ha_rule', name, options: { ...rule, comment } });
    assert.equal((await readRule(name))?.comment, comment);
    await aggregator.expectSuccess({
      operation: 'change_ha_rule',
      name,
      options: { ...rule, comment, disabled: true },
    });
    assert.equal((await readRule(name))?.comment, comment);
    await aggregator.expectSuccess({
      operation: 'change_ha_rule',
      name,
      options: { ...rule, comment: '  outer spaces  ' },
    });
    assert.equal((await readRule(name))?.comment, 'outer spaces');
    await pve.write('DELETE', `/cluster/ha/rules/${name}`);
  });
}
