import assert from 'node:assert/strict';
import { tableNotice } from '../../../src/ui/pages/dataNotices.ts';
import { readNoticeMessages } from '../../../src/ui/pages/readNoticeMessages.ts';

describe('the notice of a table', () => {
  it('has the first three sentences and counts the rest', () => {
    assert.equal(tableNotice([]), null);
    assert.equal(tableNotice(['A.', 'B.', 'C.']), 'A. B. C.');
    assert.equal(
      tableNotice(['A.', 'B.', 'C.', 'D.', 'E.']),
      `A. B. C. ${readNoticeMessages.omitted({ count: 2 })}`,
    );
  });
});
