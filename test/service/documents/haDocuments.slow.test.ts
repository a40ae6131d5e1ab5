import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { haEffectMessages } from '../../../src/aggregator/changes/checks/consequences/haEffectMessages.ts';
import { documentToDiffs, intentDocumentSchema } from '../../../src/contract/intent/intentDocument.ts';
import { permissions } from '../../../src/contract/intent/permissions.ts';
import type { HaConsequence, PlanReply } from '../../../src/contract/intent/plan.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { until } from '../harness.ts';
import { enableWrites, type IntentService, people, startIntentService } from '../intentHarness.ts';

for (const cluster of ['lab', 'prod'])
  describe(`HA and pools in a document for ${cluster}`, () => {
    let service: IntentService;
    before(async () => {
      const apiKeys = Object.entries(people).map(([actor, key]) => ({
        actor,
        key,
        permissions: permissions.filter((name) => actor === 'mira' || name !== 'manage_ha'),
      }));
      service = await startIntentService({ clusters: ['lab', 'prod'], config: { apiKeys } });
      await enableWrites(service, [cluster]);
    });
    after(() => service.stop());

    const world = () => service.simulator.world.cluster(cluster).world;
    const diffsOf = (document: object) =>
      documentToDiffs(intentDocumentSchema.parse({ version: 1, cluster, guests: [], ...document }));
    const plan = async (document: object, body = {}, person: keyof typeof people = 'mira') =>
      planReplySchema.parse(
        (
          await service.request(person, 'POST', '/intent/plan', {
            cluster,
            diffs: diffsOf(document),
            ...body,
          })
        ).body,
      );
    const changed = ({ verdicts }: PlanReply) =>
      verdicts.flatMap(({ no_change, name, message }) => (no_change ? [] : `${name}: ${message}`));
    async function apply(document: object): Promise<HaConsequence[]> {
      await service.opened[0]?.collector.refresh();
      const planned = await plan(document);
      assert.ok(planned.permitted, changed(planned).join());
      const { body, text } = await service.request('mira', 'POST', `/intent/apply?cluster=${cluster}`, {
        run_uuid: randomUUID(),
        diffs: diffsOf(document),
        plan_hash: planned.plan_hash,
      });
      assert.equal(body.overall, 'succeeded', text);
      assert.deepEqual(changed(await plan(document)), []);
      return planned.verdicts.flatMap(({ ha }) => ha);
    }
    const nodeAt = (index: number) => [...world().nodes.keys()][index] ?? '';
    /** A guest that prefers one node, through a rule or a group. */
    function preferring(node: string, fields = {}) {
      const guest = {
        op: 'ensure',
        kind: 'qemu',
        vmid: 7100,
        name: 'doc',
        node: nodeAt(0),
        pool: [...world().pools.keys()][0],
      };
      const section = { name: 'home', nodes: [{ name: node }], ...fields };
      return world().release.haRules
        ? {
            guests: [{ ...guest, ha: { state: 'started' } }],
            ha_rules: [{ ...section, type: 'node-affinity', resources: ['vm:7100'] }],
          }
        : { guests: [{ ...guest, ha: { state: 'started', group: 'home' } }], ha_groups: [section] };
    }
    const withCode = (effects: HaConsequence[], { code }: { code: string }) =>
      effects.filter((effect) => effect.code === code);

    it('have no changes after an export', async () => {
      const { body } = await service.request('mira', 'GET', `/intent/clusters/${cluster}/document`);
      const { document, findings } = parseIntent(String(body.text), 'yaml');
      assert.ok(document?.ha_groups ?? document?.ha_rules, JSON.stringify(findings));
      assert.deepEqual(changed(await plan(document ?? {})), []);
    });

    it('need the permission to manage HA', async () => {
      const { verdicts } = await plan(preferring(nodeAt(0)), {}, 'tom');
      assert.deepEqual(
        verdicts.map(({ reason }) => reason),
        ['permission_missing', 'permission_missing'],
      );
    });

    it('refuse a comment that Proxmox would store as another text', async () => {
      const [guest] = preferring(nodeAt(0)).guests;
      const { verdicts } = await plan({ guests: [{ ...guest, ha: { comment: '5 €' } }] });
      assert.equal(verdicts.at(-1)?.reason, 'comment_invalid');
      assert.ok((await plan(preferring(nodeAt(0), { comment: 'für 50%41' }))).permitted);
      assert.ok((await plan({ guests: [{ ...guest, ha: { comment: 'für 50%41' } }] })).permitted);
    });

    if (cluster === 'prod')
      it('are blocked if Proxmox would refuse one of their rules', async () => {
        const guests = [7101, 7102].map((vmid) => ({
          op: 'ensure',
          kind: 'qemu',
          vmid,
          name: `pair-${vmid}`,
          node: nodeAt(0),
          ha: { state: 'started' },
        }));
        const withPriority = (priority: number) =>
          plan({
            guests,
            ha_rules: [
              {
                name: 'pair-home',
                type: 'node-affinity',
                resources: ['vm:7101'],
                nodes: [{ name: nodeAt(1), priority }, { name: nodeAt(0) }],
              },
              {
                name: 'pair',
                type: 'resource-affinity',
                affinity: 'positive',
                resources: ['vm:7101', 'vm:7102'],
              },
            ],
          });
        const { permitted, verdicts } = await withPriority(2);
        assert.deepEqual([permitted, verdicts.at(-1)?.reason], [false, 'ha_rule_conflict']);
        assert.ok((await withPriority(0)).permitted);
      });

    it('start, move and stop exactly the guests that the plan names', async () => {
      const created = await apply(preferring(nodeAt(0), { comment: 'kept' }));
      assert.deepEqual(
        withCode(created, haEffectMessages.starts).map(({ id }) => id),
        ['vm:7100'],
      );
      assert.equal(world().guests.get(7100)?.pool, [...world().pools.keys()][0]);

      const { verdicts } = await plan(preferring(nodeAt(1)), { read_only: true });
      assert.deepEqual(verdicts[1]?.drift, [{ path: ['nodes'], live: [{ name: nodeAt(0) }] }]);
      const expected = new Map(world().store.guestNodes).set(7100, nodeAt(1));
      const moves = withCode(await apply(preferring(nodeAt(1))), haEffectMessages.migrates);
      assert.deepEqual(
        moves.map(({ id, params }) => `${id} ${params?.to}`),
        [`vm:7100 ${nodeAt(1)}`],
      );
      const guest = { op: 'update', kind: 'qemu', vmid: 7100 };
      await until(() => world().store.guestNodes.get(7100) === nodeAt(1));
      assert.deepEqual(new Map(world().store.guestNodes), expected);
      assert.deepEqual(changed(await plan(preferring(nodeAt(1), { comment: 'kept' }))), []);

      assert.equal(
        withCode(await apply({ guests: [{ ...guest, ha: { state: 'stopped' } }] }), haEffectMessages.stops)
          .length,
        1,
      );
      await apply({ guests: [{ ...guest, pool: '', ha: { state: 'unmanaged' } }] });
      assert.deepEqual(
        { pool: world().guests.get(7100)?.pool, isManaged: world().store.resources.has('vm:7100') },
        { pool: null, isManaged: false },
      );
    });
  });
