import assert from 'node:assert/strict';
import { StagedPlan } from '../../../../src/aggregator/plugin/stages/stagedPlan.ts';
import { stageOf } from '../../../../src/aggregator/plugin/stages/stageScope.ts';
import type { StageName } from '../../../../src/contract/plugin/stageRoutes.ts';
import type { NetBoxKind } from '../../../../src/netbox/kinds.ts';
import { netboxChangeMessages } from '../../../../src/netbox/netboxChangeMessages.ts';
import type { Change, FieldChange, NetBoxPlan } from '../../../../src/netbox/reconcile/plan.ts';

function field(name: string, after: FieldChange['after'], isDeferred = false): FieldChange {
  return { field: name, before: null, after, afterText: '', isDeferred };
}

function created(kind: NetBoxKind, key: string, ...fields: FieldChange[]): Change {
  return {
    action: 'create',
    kind,
    key,
    id: null,
    cluster: 'lab',
    subject: kind === 'vmType' ? null : 'vm:lab/101',
    label: key,
    reason: netboxChangeMessages.notInNetBox(),
    fields,
  };
}

const changes = [
  created('vmType', 'vmType:qemu'),
  created(
    'vm',
    'vm:lab/101',
    field('name', 'web-1'),
    field('virtual_machine_type', { ref: 'vmType:qemu' }),
    field('primary_ip4', { ref: 'ipAddress:a' }, true),
  ),
  created('vmInterface', 'vmInterface:a', field('virtual_machine', { ref: 'vm:lab/101' })),
  created('disk', 'disk:a', field('virtual_machine', { ref: 'vm:lab/101' })),
  created('ipAddress', 'ipAddress:a', field('assigned_object_id', { ref: 'vmInterface:a' })),
];
const plan: NetBoxPlan = {
  changes,
  primaryIpsToClear: [],
  possibleMatches: [],
  orphans: [],
  problems: [],
  notes: [],
  ids: new Map(),
  unchangedCount: 0,
};

describe('a plan that is written in stages', () => {
  /** Returns each stage's changes, passing on the IDs from the earlier stages. */
  const write = (staged: StagedPlan, stages: readonly StageName[]): string[][] =>
    stages.map((stage) => {
      const part = staged.take((change) => stageOf(change) === stage);
      const created = part.changes.map(({ key }, index) => [key, 100 + index] as const);
      staged.updateIds(new Map([...part.ids, ...created]));
      return part.changes.map(
        ({ action, key, fields }) => `${action} ${key} ${fields.map((one) => one.field).join()}`,
      );
    });

  it('gives each stage its objects, and defers a reference to the stage of its target', () => {
    const stages = ['virtual-machines', 'vm-disks', 'vm-interfaces', 'ip-addresses', 'vm-backups'] as const;
    assert.deepEqual(write(new StagedPlan(plan), stages), [
      ['create vmType:qemu ', 'create vm:lab/101 name,virtual_machine_type'],
      ['create disk:a virtual_machine'],
      ['create vmInterface:a virtual_machine'],
      ['create ipAddress:a assigned_object_id', 'update vm:lab/101 primary_ip4'],
      [],
    ]);
  });

  it("includes a stage's dependencies", () => {
    const [part] = write(new StagedPlan(plan), ['vm-disks']);
    assert.deepEqual(part, [
      'create vmType:qemu ',
      'create vm:lab/101 name,virtual_machine_type',
      'create disk:a virtual_machine',
    ]);
  });
});
