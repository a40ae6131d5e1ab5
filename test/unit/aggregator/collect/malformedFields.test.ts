import assert from 'node:assert/strict';
import { pveMessages } from '../../../../src/pve/pveMessages.ts';
import { CollectedCluster, rowsOf } from './harness.ts';

describe('a malformed field', () => {
  it('in the manager status affects only that node', async () => {
    const cluster = new CollectedCluster();
    cluster.lists['/version'] = { version: '8.1.4' };
    for (const row of rowsOf(cluster.lists['/cluster/resources']))
      if (row.type === 'node') delete row.hastate;
    cluster.lists['/cluster/ha/status/manager_status'] = {
      manager_status: { node_status: { n1: 'online', n2: 'fence', n3: { odd: true } } },
    };
    await cluster.round();
    await cluster.round();
    assert.deepEqual(
      cluster.records.nodes.map(({ haState }) => haState),
      ['online', 'fence', null],
    );
    assert.equal(cluster.section('managerStatus').state, 'read');
  });

  for (const answer of [{}, { manager_status: 'x' }, { manager_status: { node_status: [] } }]) {
    it(`that invalidates the whole manager status keeps the previous states: ${JSON.stringify(answer)}`, async () => {
      const cluster = new CollectedCluster();
      cluster.lists['/version'] = { version: '8.1.4' };
      for (const row of rowsOf(cluster.lists['/cluster/resources']))
        if (row.type === 'node') delete row.hastate;
      const path = '/cluster/ha/status/manager_status';
      cluster.lists[path] = { manager_status: { node_status: { n2: 'fence' } } };
      await cluster.round();
      await cluster.round();
      cluster.lists[path] = answer;
      await cluster.round();
      assert.equal(cluster.records.nodes.find(({ name }) => name === 'n2')?.haState, 'fence');
      assert.equal(cluster.section('managerStatus').state, 'failed');
    });
  }

  const unreadable = pveMessages.unreadableRuleConflict();
  const errors: readonly (readonly [what: string, reported: unknown, read: Record<string, string[]>])[] = [
    ['a list', ['bad', 5], { rule: ['bad', unreadable] }],
    ['a text', 'bad', { rule: ['bad'] }],
    ['a number', 7, { rule: [unreadable] }],
    ['one malformed entry', { resources: 7, nodes: ['x'] }, { resources: [unreadable], nodes: ['x'] }],
    ['a text by field', { nodes: 'x' }, { nodes: ['x'] }],
    ['empty lists', { nodes: [] }, { nodes: [unreadable] }],
    ['nothing', {}, {}],
    ['null', null, {}],
  ];
  for (const [what, reported, read] of errors) {
    it(`in a rule's errors (${what}) still counts as a conflict`, async () => {
      const cluster = new CollectedCluster();
      const [rule] = rowsOf(cluster.lists['/cluster/ha/rules']);
      if (rule !== undefined) rule.errors = reported;
      await cluster.round();
      assert.deepEqual(cluster.records.rules[0]?.errors, read);
    });
  }

  it("in a node rule's strict flag is unknown, not false", async () => {
    const strictOf = async (rule: object): Promise<unknown> => {
      const cluster = new CollectedCluster();
      cluster.lists['/cluster/ha/rules'] = [
        { rule: 'ha-group-db', type: 'node-affinity', nodes: 'pve1', resources: 'vm:100', ...rule },
      ];
      await cluster.round();
      return cluster.records.rules[0]?.strict;
    };
    // Rules that were migrated from groups have the flag only if it is set.
    assert.deepEqual([await strictOf({}), await strictOf({ strict: null })], [false, false]);
    assert.deepEqual([await strictOf({ strict: 1 }), await strictOf({ strict: 'maybe' })], [true, null]);
  });

  it("in a group's restricted or nofailback flag is unknown, not false", async () => {
    const flagsOf = async (group: object): Promise<unknown> => {
      const cluster = new CollectedCluster();
      cluster.lists['/cluster/ha/groups'] = [{ group: 'db', nodes: 'n1:2,n2', ...group }];
      await cluster.round();
      const [record] = cluster.records.groups;
      return [record?.restricted, record?.nofailback];
    };
    assert.deepEqual(await flagsOf({}), [false, false]);
    assert.deepEqual(await flagsOf({ restricted: 1, nofailback: '1' }), [true, true]);
    assert.deepEqual(await flagsOf({ restricted: 'banana', nofailback: { odd: 1 } }), [null, null]);
  });

  it("in a resource's configuration or status is unknown, not the default", async () => {
    const settingsOf = async (config: object, row: object = {}, groups?: object[]): Promise<unknown> => {
      const cluster = new CollectedCluster();
      cluster.lists['/cluster/ha/resources'] = [{ sid: 'vm:100', type: 'vm', ...config }];
      for (const status of rowsOf(cluster.lists['/cluster/ha/status/current']))
        if (status.sid === 'vm:100') {
          delete status.request_state;
          Object.assign(status, row);
        }
      if (groups !== undefined) cluster.lists['/cluster/ha/groups'] = groups;
      await cluster.round();
      const [resource] = cluster.records.resources;
      return [resource?.requestState, resource?.maxRestart, resource?.maxRelocate, resource?.failback];
    };
    const odd = { state: {}, max_restart: 'many', max_relocate: [], failback: 'banana' };
    assert.deepEqual(await settingsOf({}), ['started', 1, 1, true]);
    assert.deepEqual(await settingsOf(odd), [null, null, null, null]);
    const reported = { request_state: 'stopped', max_restart: 0, max_relocate: 3, failback: 0 };
    assert.deepEqual(await settingsOf({}, reported), ['stopped', 0, 3, false]);
    assert.deepEqual(await settingsOf({}, { ...reported, failback: 'banana' }), ['stopped', 0, 3, null]);
    const failbackIn = async (group: object): Promise<unknown> =>
      ((await settingsOf({ group: 'db' }, {}, [{ group: 'db', nodes: 'n1', ...group }])) as unknown[])[3];
    assert.deepEqual(
      [await failbackIn({}), await failbackIn({ nofailback: 1 }), await failbackIn({ nofailback: 'x' })],
      [true, false, null],
    );
  });

  it('in the resource list does not mark a resource as removed', async () => {
    const configuredIn = async (...rows: object[]): Promise<unknown> => {
      const cluster = new CollectedCluster();
      cluster.lists['/cluster/ha/resources'] = rows;
      await cluster.round();
      return cluster.records.resources.find(({ sid }) => sid === 'vm:100')?.configured;
    };
    const other = { sid: 'vm:101', type: 'vm' };
    assert.equal(await configuredIn(other), false);
    assert.equal(await configuredIn(other, { sid: { odd: true }, type: 'vm' }), null);
  });

  it('in a node priority is unknown, with any separator', async () => {
    const cluster = new CollectedCluster();
    cluster.lists['/cluster/ha/rules'] = [
      {
        rule: 'db',
        type: 'node-affinity',
        nodes: 'n1:2;n2:1e3 n3:, n4:-1,n5:high,n6',
        resources: 'vm:100;ct:200',
      },
    ];
    await cluster.round();
    const [rule] = cluster.records.rules;
    assert.deepEqual(
      rule?.nodes.map(({ name, priority }) => `${name} ${priority}`),
      ['n1 2', 'n2 null', 'n3 null', 'n4 null', 'n5 null', 'n6 0'],
    );
    assert.deepEqual(rule?.resources, ['vm:100', 'ct:200']);
  });

  it("in a rule's disable flag is unknown", async () => {
    const cluster = new CollectedCluster();
    const [rule] = rowsOf(cluster.lists['/cluster/ha/rules']);
    if (rule !== undefined) rule.disable = 'yes';
    await cluster.round();
    const [record] = cluster.records.rules;
    assert.deepEqual([record?.disabled, record?.errors], [null, {}]);
  });
});
