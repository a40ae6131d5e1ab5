import { defineMessages } from '../../base/messageCatalog.ts';

/** Texts for deleting the copies of a test restore. */
export const testCopyMessages = defineMessages('testCopy', {
  banner: 'Copy from a test restore',
  bannerExplanation:
    'A test restore created this guest and this request. Deleting the copy affects neither its original nor the backup.',
  selectScope: 'This guest is a copy from a test restore',
  wholeRun: 'Delete all copies of this test',
  wholeRunDetail: 'Approves and executes their requests after one confirmation.',
  onlyThis: 'Continue with this request only',
  checking: 'Checking the test copies…',
  deleting: 'Deleting the test copies…',
  notACopy: 'Request {id} was not created by a test restore. Approve and execute it individually.',
  noneLeft: 'No copy of this test can be deleted now.',
  skipped: '{guest} is left out. {reason}',
  needsReview: 'It has changed, is not stopped, or may share a disk. Review request {id} individually.',
  title: 'Delete {count} test {count:copy|copies}',
  prompt:
    'This permanently deletes {guests}, which a test restore by {user} created. Type the number of copies to confirm.',
  mismatch: 'The number does not match.',
  notDeleted: 'The deletion of {guest} was not confirmed. {reason}',
  deleted: '{count} test {count:copy was|copies were} deleted.',
});
