import assert from 'node:assert/strict';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import { guestSchema } from '../../../../src/contract/model/guest.ts';
import { operateConfirmation } from '../../../../src/ui/operations/operateConfirmation.ts';
import { guestRefusal, operateRefusal } from '../../../../src/ui/operations/operateGate.ts';

const guest = guestSchema.parse({
  ...{ id: 'guest:lab/105', cluster: 'lab', vmid: 105, kind: 'qemu', name: 'db-01', status: 'running' },
  haManaged: 'managed',
});

describe('whether guests can be operated', () => {
  const picture = (fields: object) => ({
    connectionName: 'Office',
    nameCluster: (key: string) => key,
    isOffered: true,
    me: meSchema.parse({
      ...{ permissions: ['view', 'operate_guests'], writes_enabled: true, writable_clusters: ['lab'] },
      ...fields,
    }),
  });

  it('is refused with the step that helps', () => {
    assert.equal(operateRefusal(picture({}), 'lab'), null);
    assert.deepEqual(operateRefusal(picture({}), 'prod'), {
      reason: 'writesOff',
      sentence: 'Writes to prod are off.',
      remedy: 'turnOnWrites',
    });
    assert.match(
      operateRefusal(picture({ permissions: ['view'] }), 'lab')?.sentence ?? '',
      /lacks .* operate_guests/,
    );
    assert.match(operateRefusal({ ...picture({}), isOffered: false }, 'lab')?.sentence ?? '', /only reads/);
    assert.equal(
      operateRefusal({ ...picture({}), nameCluster: (key) => `${key} (demo)` }, 'prod')?.sentence,
      'Writes to prod (demo) are off.',
    );
    assert.equal(operateRefusal(undefined, 'lab'), null, 'the server knows');
  });

  it('is refused for a guest only where its last report is sure of it', () => {
    assert.equal(guestRefusal('start', guest), 'is running');
    assert.equal(guestRefusal('start', { ...guest, status: null }), null);
    assert.equal(guestRefusal('start', { ...guest, status: 'unknown' }), null);
    assert.equal(guestRefusal('reset', { ...guest, kind: 'lxc' }), 'is a container');
    assert.equal(guestRefusal('stop', { ...guest, template: true }), 'is a template');
  });

  it('asks nothing where nothing can be lost, a button where service stops, a name where it is protected', () => {
    assert.equal(operateConfirmation('start', [guest], 'lab', 'protected'), null);
    const button = operateConfirmation('shutdown', [guest], 'lab', 'guarded');
    assert.equal(button?.kind, 'modal');
    assert.equal(button?.title, 'Shut Down vm 105 db-01 on lab?');
    assert.match(button?.kind === 'modal' ? button.detail : '', /HA keeps it off/);
    const typed = operateConfirmation('shutdown', [guest], 'lab', 'protected');
    assert.equal(typed?.kind === 'typed' ? typed.expected : null, 'lab');
  });
});
