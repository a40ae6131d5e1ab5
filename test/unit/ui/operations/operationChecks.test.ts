import assert from 'node:assert/strict';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import { guestSchema } from '../../../../src/contract/model/guests/guest.ts';
import { operations } from '../../../../src/contract/operate/operations.ts';
import { readOnlyMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { availabilityMessages } from '../../../../src/ui/operations/availabilityMessages.ts';
import { haImpactMessages } from '../../../../src/ui/operations/haImpactMessages.ts';
import { checkWriteAccess, inapplicableReason } from '../../../../src/ui/operations/operationChecks.ts';
import {
  guestOperationImpact,
  operationConfirmation,
} from '../../../../src/ui/operations/operationConfirmation.ts';
import { vmTitle } from '../../../support/guestLabels.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const guest = guestSchema.parse({
  id: 'guest:lab/105',
  cluster: 'lab',
  vmid: 105,
  kind: 'qemu',
  name: 'db-01',
  status: 'running',
  haManaged: 'managed',
});

describe('the checks before an operation', () => {
  const snapshot = (fields: object) => ({
    connectionName: 'Office',
    clusterNameOf: (key: string) => key,
    supportsChanges: true,
    me: meSchema.parse({
      permissions: ['view', 'operate_guests'],
      writes_enabled: true,
      writable_clusters: ['lab'],
      ...fields,
    }),
  });

  it('reject missing write access and name the remedy', () => {
    assert.equal(checkWriteAccess(snapshot({}), 'lab'), null);
    assert.deepEqual(checkWriteAccess(snapshot({}), 'prod'), {
      reason: 'writesOff',
      text: availabilityMessages.clusterReadOnly({ cluster: 'prod' }),
      remedy: 'turnOnWrites',
    });
    assert.match(
      checkWriteAccess(snapshot({ permissions: ['view'] }), 'lab')?.text ?? '',
      messagePattern(availabilityMessages.missingPermission, { role: 'operator' }),
    );
    assert.match(
      checkWriteAccess({ ...snapshot({}), supportsChanges: false }, 'lab')?.text ?? '',
      messagePattern(readOnlyMessages.serverIsReadOnly, { connection: 'Office' }),
    );
    assert.equal(
      checkWriteAccess({ ...snapshot({}), clusterNameOf: (key) => `${key} (demo)` }, 'prod')?.text,
      availabilityMessages.clusterReadOnly({ cluster: 'prod (demo)' }),
    );
    assert.equal(checkWriteAccess(undefined, 'lab'), null, 'the server decides');
  });

  it("reject an operation only if the guest's known state rules it out", () => {
    assert.equal(inapplicableReason('start', guest), availabilityMessages.guestStatus({ status: 'running' }));
    assert.equal(inapplicableReason('start', { ...guest, status: null }), null);
    assert.equal(inapplicableReason('start', { ...guest, status: 'unknown' }), null);
    assert.equal(inapplicableReason('reset', { ...guest, kind: 'lxc' }), availabilityMessages.isContainer());
    assert.equal(inapplicableReason('stop', { ...guest, template: true }), availabilityMessages.isTemplate());
  });

  it('ask before starting ten guests, even across clusters, and keep the warning of a stop', () => {
    const confirmation = (operation: 'start' | 'stop', count: number) =>
      operationConfirmation(
        operation,
        [guest],
        'lab',
        null,
        guestOperationImpact(operation, [guest], {}, count),
      );
    assert.deepEqual([confirmation('start', 9), confirmation('start', 10)?.kind], [null, 'modal']);
    assert.deepEqual(confirmation('stop', 10), confirmation('stop', 1));
  });

  it('name the disk and its new storage when a move is confirmed', () => {
    const impact = guestOperationImpact('move_disk', [guest], { disk: 'scsi1', storage: 'ceph-vm' });
    const confirmation = operationConfirmation('move_disk', [guest], 'lab', null, {
      ...impact,
      hasWarnings: true,
    });
    assert.match(confirmation?.kind === 'modal' ? confirmation.detail : '', /scsi1.*ceph-vm/);
  });

  it('ask for confirmation only if there is downtime, and for the name of a protected cluster', () => {
    assert.equal(operationConfirmation('start', [guest], 'lab', 'protected'), null);
    const button = operationConfirmation('shutdown', [guest], 'lab', 'guarded');
    assert.equal(button?.kind, 'modal');
    assert.equal(
      button?.title,
      haImpactMessages.confirmQuestion({
        action: `${operations.shutdown.title} ${vmTitle(105, 'db-01')}`,
        cluster: 'lab',
      }),
    );
    assert.match(
      button?.kind === 'modal' ? button.detail : '',
      messagePattern(haImpactMessages.keepStoppedSingle),
    );
    const typed = operationConfirmation('shutdown', [guest], 'lab', 'protected');
    assert.equal(typed?.kind === 'typed' ? typed.expected : null, 'lab');
  });
});
