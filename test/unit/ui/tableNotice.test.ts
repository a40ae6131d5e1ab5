import assert from 'node:assert/strict';
import { dataNoticeMessages } from '../../../src/ui/pages/dataNoticeMessages.ts';
import { tableNotice } from '../../../src/ui/pages/dataNotices.ts';

describe('the notice of a table', () => {
  it('has the first three sentences and counts the rest', () => {
    assert.equal(tableNotice([]), null);
    assert.equal(tableNotice(['A.', 'B.', 'C.']), 'A. B. C.');
    assert.equal(
      tableNotice(['A.', 'B.', 'C.', 'D.', 'E.']),
      `A. B. C. ${dataNoticeMessages.omitted({ count: 2 })}`,
    );
  });
});
