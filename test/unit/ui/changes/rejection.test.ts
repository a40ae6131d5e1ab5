import assert from 'node:assert/strict';
import { approvalViewMessages } from '../../../../src/ui/approvals/approvalViewMessages.ts';
import { rejectionPrompt, rejectionReport } from '../../../../src/ui/approvals/rejection.ts';
import { permissionFor } from '../../../../src/ui/changes/approvalRequestStates.ts';
import { changeTextMessages } from '../../../../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../../../../src/ui/changes/destroyRequestMessages.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import { vmOnCluster } from '../../../support/guestLabels.ts';
import { requestWith } from './approvalRequestSupport.ts';

describe('rejecting deletion requests', () => {
  it('names the guest and the requester in the prompt', () => {
    assert.deepEqual(rejectionPrompt([requestWith()]), {
      title: destroyRequestMessages.rejectTitle({ guest: vmOnCluster('prod', 105, 'db-01') }),
      prompt: approvalViewMessages.rejectPrompt({ requesters: 'mira' }),
    });
  });

  it('lists at most five guests and each requester once', () => {
    const requests = [1, 2, 3, 4, 5, 6, 7].map((vmid) =>
      requestWith({ vmid, name: null, requested_by: vmid === 7 ? 'anna' : 'mira' }),
    );
    const guests = [1, 2, 3, 4, 5].map((vmid) => vmOnCluster('prod', vmid)).join(', ');
    assert.deepEqual(rejectionPrompt(requests), {
      title: approvalViewMessages.rejectManyTitle({ count: 7 }),
      prompt: `${guests} ${changeTextMessages.andMore({ count: 2 })}. ${approvalViewMessages.rejectPrompt({ requesters: 'mira, anna' })}`,
    });
  });

  it('reports how many were rejected and why others were not', () => {
    assert.equal(rejectionReport(3, []), approvalViewMessages.rejectedCount({ count: 3 }));
    assert.equal(rejectionReport(1, ['api: no.']), 'api: no.');
    assert.equal(
      rejectionReport(3, ['api: no.']),
      `${approvalViewMessages.rejectedSome({ rejected: 2, count: 3 })} api: no.`,
    );
  });

  it('is not offered a second time', () => {
    assert.equal(permissionFor(requestWith(), 'reject')?.allowed, true);
    assert.deepEqual(permissionFor(requestWith({ state: 'rejected' }), 'reject'), {
      allowed: false,
      code: 'rejected',
      message: requestStateMessages.alreadyRejected(),
    });
  });
});
