import assert from 'node:assert/strict';
import { rejectionQuestion, rejectionReport } from '../../../../src/ui/approvals/rejection.ts';
import { allowanceOf } from '../../../../src/ui/changes/deletionStates.ts';
import { requestWith } from './deletionSupport.ts';

describe('rejecting deletion requests', () => {
  it('names the guest and who will read the reason', () => {
    assert.deepEqual(rejectionQuestion([requestWith()]), {
      title: 'Reject Deletion of prod/vm 105 db-01',
      prompt: 'Why? mira will read this, and it stays in the journal. (3 to 255 characters)',
    });
  });

  it('names the guests of several, as many as can be read, and each asker once', () => {
    const requests = [1, 2, 3, 4, 5, 6, 7].map((vmid) =>
      requestWith({ vmid, name: null, requested_by: vmid === 7 ? 'anna' : 'mira' }),
    );
    assert.deepEqual(rejectionQuestion(requests), {
      title: 'Reject 7 Requests',
      prompt:
        'prod/vm 1, prod/vm 2, prod/vm 3, prod/vm 4, prod/vm 5 and 2 more. Why? mira, anna will read this, and it stays in the journal. (3 to 255 characters)',
    });
  });

  it('tells how many were rejected, and why others were not', () => {
    assert.equal(rejectionReport(3, []), '3 requests rejected.');
    assert.equal(rejectionReport(1, ['api: no.']), 'api: no.');
    assert.equal(rejectionReport(3, ['api: no.']), '2 of 3 requests rejected. api: no.');
  });

  it('is not offered a second time', () => {
    assert.equal(allowanceOf(requestWith(), 'reject')?.allowed, true);
    assert.deepEqual(allowanceOf(requestWith({ state: 'rejected' }), 'reject'), {
      allowed: false,
      code: 'rejected',
      message: 'It was rejected already.',
    });
  });
});
