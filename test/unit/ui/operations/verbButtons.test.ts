import assert from 'node:assert/strict';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import type { ActionButton } from '../../../../src/contract/panels.ts';
import type { DeskPicture } from '../../../../src/ui/changes/changesPoller.ts';
import { offSentences } from '../../../../src/ui/operations/offWords.ts';
import { guestButtons, guestHaButtons, haStackButtons } from '../../../../src/ui/operations/verbButtons.ts';
import { buildCluster, buildFleet, buildGuest } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const picture = (fields: object = {}): DeskPicture => ({
  ...{
    connectionId: 'demo',
    connectionName: 'Office',
    nameCluster: (key: string) => key,
    isOffered: true,
    readAtMs: 0,
    failure: null,
  },
  ...{ requests: [], runs: [], entries: [] },
  me: meSchema.parse({
    ...{
      permissions: ['view', 'operate_guests', 'manage_ha'],
      writes_enabled: true,
      writable_clusters: ['prod'],
    },
    ...fields,
  }),
});

const all = ['operate_guests', 'operate_nodes', 'manage_ha'];

/** "Start: It is running.", or the label alone where it can be pressed. */
const reported = (buttons: readonly ActionButton[]) =>
  buttons.map(({ label, off }) => (off == null ? label : `${label}: ${off}`));

describe('the buttons of a guest', () => {
  const cluster = { ...buildCluster('prod'), isNodeLost: false };
  const buttons = (guest: object, over: object = {}, desk = picture()) =>
    reported(guestButtons('guest:demo.prod/150', buildGuest(150, guest), { ...cluster, ...over }, desk));
  const noQuorum = { ...buildCluster('prod', { quorum: { state: 'notQuorate' } }), isNodeLost: false };

  it('are off with the reason where its state does not fit', () => {
    assert.deepEqual(buttons({ status: 'running', haManaged: 'notManaged' }), [
      ...['Start: It is running.', 'Shut Down…', 'Reboot…', 'Stop…', 'Pause…', 'Reset…'],
      ...['Migrate', 'Take Snapshot', 'Back Up Now', 'Clone'],
    ]);
    assert.deepEqual(buttons({ status: 'paused' }).slice(0, 2), ['Resume', 'Shut Down…: It is paused.']);
    const container = buttons({ kind: 'lxc', status: 'stopped' });
    assert.deepEqual(container.slice(0, 4), [
      ...['Start', 'Shut Down…: It is stopped.', 'Reboot…: It is stopped.', 'Stop…: It is stopped.'],
    ]);
    assert.ok(!container.some((label) => /Pause|Reset/.test(label)));
    assert.deepEqual(
      buttons({ template: true, status: 'stopped' }).filter((label) => !label.endsWith('It is a template.')),
      ['Back Up Now', 'Clone'],
    );
  });

  it('are off while it is locked or the cluster has no quorum, but for what works then', () => {
    const off = buttons({ status: 'running', lock: 'backup', haManaged: 'notManaged' });
    assert.deepEqual(off.slice(1), [
      ...['Shut Down…', 'Reboot…', 'Stop…', 'Pause…', 'Reset…', 'Migrate', 'Take Snapshot'].map(
        (label) => `${label}: It is locked (backup).`,
      ),
      ...['Back Up Now: It is locked (backup).', 'Clone: It is locked (backup).'],
    ]);
    assert.equal(buttons({ status: 'stopped', lock: 'suspended' })[0], 'Start');
    assert.equal(
      buttons({ status: 'stopped', haManaged: 'managed', haState: 'error' })[0],
      'Start: HA has it in error. Recover it first.',
    );
    const free = (haManaged: string) =>
      buttons({ status: 'running', haManaged }, noQuorum).filter((label) => !label.includes(':'));
    assert.deepEqual(free('notManaged'), ['Shut Down…', 'Stop…', 'Pause…', 'Reset…']);
    assert.deepEqual(free('managed'), ['Pause…', 'Reset…']);
  });

  it('are off while its node is lost, but for what HA does without it', () => {
    const guest = buildGuest(150, { status: 'unknown', haManaged: 'managed' });
    const lost = { ...cluster, isNodeLost: true };
    const all = [
      ...guestButtons('guest:demo.prod/150', guest, lost, picture()),
      ...guestHaButtons('guest:demo.prod/150', guest, undefined, lost, picture()),
    ];
    assert.deepEqual(
      reported(all).filter((label) => !label.endsWith(': Its node is lost.')),
      ['Set Requested State', 'Remove from HA…'],
    );
  });

  it('say what keeps all of them off, and how that is changed', () => {
    const closed = buttons({ status: 'running' }, {}, picture({ writable_clusters: [] }));
    assert.equal(closed.at(-1), 'Turn On Writes…');
    assert.ok(closed.slice(0, -1).every((label) => label.endsWith(': Writes to prod are off.')));
    const guest = buildGuest(150, { haManaged: 'notManaged' });
    const ha = (desk: DeskPicture, at = cluster) =>
      reported(guestHaButtons('guest:demo.prod/150', guest, undefined, at, desk));
    assert.deepEqual(ha(picture()), ['Add to HA']);
    assert.match(
      ha(picture({ permissions: ['view'] }))[0] ?? '',
      /^Add to HA: .* lacks the permission manage_ha/,
    );
    assert.match(ha(picture(), noQuorum)[0] ?? '', /^Add to HA: The cluster has no quorum/);
    const [quiet] = guestHaButtons(guest.id, guest, undefined, cluster, picture({ writes_enabled: false }));
    assert.deepEqual([quiet?.off, quiet?.isOffSaid], ['Writes to prod are off.', true]);
    const stack = haStackButtons(
      { id: 'cluster:demo.prod', record: cluster },
      picture({ writes_enabled: false }),
    );
    assert.deepEqual(reported(stack).slice(-2), [
      'Create HA Rule: Writes to prod are off.',
      'Turn On Writes…',
    ]);
  });

  it('agree with the hover of its row', () => {
    const locked = buildGuest(150, { lock: 'backup', status: 'stopped', haManaged: 'notManaged' });
    const { model } = openModel({ demo: { ...buildFleet('prod'), guests: [buildGuest(101), locked] } });
    const why = (rowId: string, desk: DeskPicture) => {
      model.setRights('demo', desk);
      return offSentences(model, rowId);
    };
    assert.deepEqual(why('guest:demo.prod/101', picture()), []);
    assert.deepEqual(why('guest:demo.prod/150', picture()), [
      'Start, Migrate, Take Snapshot, Delete Snapshot, Revert Pending Changes, Back Up Now, Clone, Move Disk: It is locked (backup).',
    ]);
    const closed = ['Cannot be operated: Writes to prod are off.'];
    for (const id of ['guest:demo.prod/101', 'node:demo.prod/pve1', 'cluster:demo.prod'])
      assert.deepEqual(why(id, picture({ writes_enabled: false, permissions: [...all] })), closed, id);
    assert.match(
      why('node:demo.prod/pve1', picture())[0] ?? '',
      /^Reboot.*lacks the permission operate_nodes/,
    );
  });
});
