import assert from 'node:assert/strict';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import { declarationOf, isGuestOperation } from '../../../../src/contract/operate/guest/guestOperations.ts';
import { type OperationName, operations } from '../../../../src/contract/operate/operations.ts';
import type { ActionButton } from '../../../../src/contract/pages/pageElements.ts';
import { operationButton } from '../../../../src/domain/text/operationButtons.ts';
import type { ChangesSnapshot } from '../../../../src/ui/changes/changesPoller.ts';
import { availabilityMessages } from '../../../../src/ui/operations/availabilityMessages.ts';
import { disabledReasons } from '../../../../src/ui/operations/disabledOperations.ts';
import {
  guestButtons,
  guestHaButtons,
  haStackButtons,
} from '../../../../src/ui/operations/operationButtons.ts';
import { buildCluster, buildFleet, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openModel } from '../support.ts';

const snapshot = (fields: object = {}): ChangesSnapshot => ({
  connectionId: 'demo',
  connectionName: 'Office',
  clusterNameOf: (key: string) => key,
  supportsChanges: true,
  readAtMs: 0,
  failure: null,
  requests: [],
  runs: [],
  entries: [],
  me: meSchema.parse({
    permissions: ['view', 'operate_guests', 'manage_ha'],
    writes_enabled: true,
    writable_clusters: ['prod'],
    ...fields,
  }),
});

const all = ['operate_guests', 'operate_nodes', 'manage_ha'];

/** Returns the label of each button, followed by the reason if it is disabled. */
const describeButtons = (buttons: readonly ActionButton[]) =>
  buttons.map(({ label, disabledReason }) =>
    disabledReason == null ? label : `${label}: ${disabledReason}`,
  );
const enabled = (...operations: OperationName[]) =>
  operations.map((operation) => operationButton(operation, []).label);
const disabled = (reason: string, ...operations: OperationName[]) =>
  enabled(...operations).map((label) => `${label}: ${reason}`);
const hasStatus = (status: string) => availabilityMessages.guestStatus({ status });
const locked = availabilityMessages.locked({ lock: 'backup' });
const readOnly = availabilityMessages.clusterReadOnly({ cluster: 'prod' });

describe('the buttons of a guest', () => {
  const guestId = 'guest:demo.prod/150';
  /** Returns the arguments for the buttons of VM 150 on pve1. */
  function setUp(fields: object, overrides: object = {}, permissions = snapshot()) {
    const guest = buildGuest(150, fields);
    const { model } = openModel({ demo: { ...buildFleet('prod'), guests: [guest], ...overrides } });
    model.setPermissions('demo', permissions);
    return [model, guestId, guest] as const;
  }
  const editsJob = ({ action }: ActionButton) =>
    action.kind === 'operate' &&
    isGuestOperation(action.operation) &&
    declarationOf(action.operation).permission === 'manage_jobs';
  const buttons = (...args: Parameters<typeof setUp>) =>
    describeButtons(guestButtons(...setUp(...args)).filter((button) => !editsJob(button)));
  const noQuorum = { clusters: [buildCluster('prod', { quorum: { state: 'notQuorate' } })] };

  it("are disabled with a reason if they do not apply to the guest's state", () => {
    assert.deepEqual(buttons({ status: 'running', haManaged: 'notManaged' }), [
      ...disabled(hasStatus('running'), 'start'),
      ...enabled('shutdown', 'reboot', 'stop', 'suspend', 'reset', 'migrate', 'snapshot'),
      ...enabled('delete_snapshot', 'revert', 'set_pool', 'backup', 'clone', 'move_disk', 'grow_disk'),
      ...enabled('protect_backups'),
    ]);
    assert.deepEqual(buttons({ status: 'paused' }).slice(0, 2), [
      ...enabled('resume'),
      ...disabled(hasStatus('paused'), 'shutdown'),
    ]);
    const container = buttons({ kind: 'lxc', status: 'stopped' });
    assert.deepEqual(container.slice(0, 4), [
      ...enabled('start'),
      ...disabled(hasStatus('stopped'), 'shutdown', 'reboot', 'stop'),
    ]);
    for (const vmOnly of enabled('suspend', 'reset'))
      assert.ok(!container.some((label) => label.startsWith(vmOnly)));
    assert.deepEqual(
      buttons({ template: true, status: 'stopped' }).filter(
        (label) => !label.endsWith(availabilityMessages.isTemplate()),
      ),
      enabled('set_pool', 'backup', 'clone', 'protect_backups'),
    );
  });

  it('are disabled by a lock or missing quorum, except for operations that still work', () => {
    assert.deepEqual(buttons({ status: 'running', lock: 'backup', haManaged: 'notManaged' }).slice(1), [
      ...disabled(locked, 'shutdown', 'reboot', 'stop', 'suspend', 'reset', 'migrate', 'snapshot'),
      ...disabled(locked, 'delete_snapshot', 'revert'),
      ...enabled('set_pool'),
      ...disabled(locked, 'backup', 'clone', 'move_disk', 'grow_disk'),
      ...enabled('protect_backups'),
    ]);
    assert.deepEqual(buttons({ status: 'stopped', lock: 'suspended' }).slice(0, 1), enabled('start'));
    assert.deepEqual(
      buttons({ status: 'stopped', haManaged: 'managed', haState: 'error' }).slice(0, 1),
      disabled(availabilityMessages.inErrorState(), 'start'),
    );
    const available = (haManaged: string) =>
      buttons({ status: 'running', haManaged }, noQuorum).filter((label) => !label.includes(':'));
    assert.deepEqual(available('notManaged'), enabled('shutdown', 'stop', 'suspend', 'reset'));
    assert.deepEqual(available('managed'), enabled('suspend', 'reset'));
  });

  it('are disabled while the node is offline, except for HA operations that do not need it', () => {
    const offline = setUp(
      { status: 'unknown', haManaged: 'managed' },
      { nodes: [buildNode('pve1', { online: false })] },
    );
    const all = [
      ...guestButtons(...offline).filter((button) => !editsJob(button)),
      ...guestHaButtons(...offline),
    ];
    assert.deepEqual(
      describeButtons(all).filter((label) => !label.endsWith(availabilityMessages.guestNodeOffline())),
      enabled('set_ha_state', 'remove_from_ha'),
    );
  });

  it('edit jobs only with that permission and the optional role of the token', () => {
    const isEnabled = (permissions: string[], missingOptionalPrivileges: string[]) => {
      const clusters = [buildCluster('prod', { missingOptionalPrivileges })];
      const jobButtons = guestButtons(...setUp({}, { clusters }, snapshot({ permissions }))).filter(editsJob);
      return [...new Set(jobButtons.map(({ disabledReason }) => disabledReason == null))];
    };
    assert.deepEqual(isEnabled(['manage_jobs'], []), [true]);
    assert.deepEqual(isEnabled(all, []), [false]);
    assert.deepEqual(isEnabled(['manage_jobs'], ['Datastore.Allocate', 'VM.Replicate']), [false]);
  });

  it('show the reason when all of them are disabled', () => {
    const unwritable = buttons({ status: 'running' }, {}, snapshot({ writable_clusters: [] }));
    assert.ok(unwritable.every((label) => label.endsWith(readOnly)));
    const ha = (permissions: ChangesSnapshot, overrides = {}) =>
      describeButtons(guestHaButtons(...setUp({ haManaged: 'notManaged' }, overrides, permissions)));
    assert.deepEqual(ha(snapshot()), enabled('add_to_ha'));
    assert.deepEqual(
      ha(snapshot({ permissions: ['view'] })),
      disabled(
        availabilityMessages.missingPermission({ connection: 'Office', role: 'operator' }),
        'add_to_ha',
      ),
    );
    assert.deepEqual(ha(snapshot(), noQuorum), disabled(availabilityMessages.haNeedsQuorum(), 'add_to_ha'));
    assert.deepEqual(ha(snapshot({ writes_enabled: false })), disabled(readOnly, 'add_to_ha'));
    const [model] = setUp({}, {}, snapshot({ writes_enabled: false }));
    const stack = haStackButtons(model, model.entryOf(guestId) ?? assert.fail());
    assert.deepEqual(describeButtons(stack).slice(0, 1), disabled(readOnly, 'create_ha_rule'));
  });

  it('ignore a read-only cluster for an administrator, but not a lock', () => {
    const admin = snapshot({ writes_enabled: false, permissions: [...all, 'admin'] });
    assert.deepEqual(buttons({ status: 'running' }, {}, admin), buttons({ status: 'running' }));
    assert.deepEqual(
      buttons({ status: 'stopped', lock: 'backup' }, {}, admin).slice(0, 1),
      disabled(locked, 'start'),
    );
  });

  it("agree with the tooltip of the guest's row", () => {
    const lockedGuest = buildGuest(150, { lock: 'backup', status: 'stopped', haManaged: 'notManaged' });
    const { model } = openModel({ demo: { ...buildFleet('prod'), guests: [buildGuest(101), lockedGuest] } });
    const reasons = (rowId: string, poller: ChangesSnapshot) => {
      model.setPermissions('demo', poller);
      return disabledReasons(model, rowId);
    };
    const titles = (...names: OperationName[]) =>
      names.map((operation) => operations[operation].title).join(', ');
    assert.deepEqual(reasons('guest:demo.prod/101', snapshot()), []);
    const commands = titles(
      'start',
      'migrate',
      'snapshot',
      'delete_snapshot',
      'revert',
      'backup',
      'clone',
      'move_disk',
      'grow_disk',
    );
    assert.deepEqual(reasons('guest:demo.prod/150', snapshot()), [
      availabilityMessages.someUnavailable({ commands, reason: locked }),
    ]);
    const noneAvailable = [availabilityMessages.noneAvailable({ reason: readOnly })];
    for (const id of ['guest:demo.prod/101', 'node:demo.prod/pve1', 'cluster:demo.prod'])
      assert.deepEqual(
        reasons(id, snapshot({ writes_enabled: false, permissions: [...all] })),
        noneAvailable,
        id,
      );
    assert.match(
      reasons('node:demo.prod/pve1', snapshot())[0] ?? '',
      messagePattern(availabilityMessages.someUnavailable, {
        commands: new RegExp(`${titles('reboot_node')}.*`),
        reason: availabilityMessages.missingPermission({ connection: 'Office', role: 'operator' }),
      }),
    );
  });
});
