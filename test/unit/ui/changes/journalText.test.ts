import assert from 'node:assert/strict';
import { auditEntrySchema } from '../../../../src/contract/intent/audit.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { activityMessages } from '../../../../src/ui/activity/activityMessages.ts';
import { journalText } from '../../../../src/ui/activity/journalText.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { assertStartsWith } from '../expectedTexts.ts';

const entry = (fields: object) =>
  auditEntrySchema.parse({
    seq: 7,
    entry_id: 'e7',
    at: Date.UTC(2026, 2, 1, 12, 30, 5) / 1000,
    actor: 'mira',
    action: 'deletion_request_approved',
    target: 'qemu/105',
    cluster: 'lab',
    result: 'succeeded',
    ...fields,
  });

const entriesOf = (entries: Parameters<typeof journalText>[0]['entries'], isCut = false): string[] =>
  journalText({ connectionName: 'prod-api', entries, isTruncated: isCut })
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));

describe('the audit journal as text', () => {
  it('shows time, number, result, actor and action on one line, with the message below', () => {
    assert.deepEqual(entriesOf([entry({ message: 'VM 105 agreed.' })]), [
      `2026-03-01 12:30:05  #7  ${activityMessages.succeeded()}  mira  deletion request approved lab/qemu/105`,
      '    VM 105 agreed.',
    ]);
  });

  it('labels a rollback as such, although it is recorded as a deletion request', () => {
    const details = { action: 'rollback', snapshot: 'before-upgrade' };
    assert.match(
      entriesOf([entry({ action: 'deletion_request_execute', details })])[0] ?? '',
      messagePattern(activityMessages.actionWithSnapshot, {
        action: ' rollback request execute lab/qemu/105',
        snapshot: /before-upgrade$/,
      }),
    );
  });

  it('does not show an incomplete or unknown result as successful', () => {
    const [open, unknown] = entriesOf([entry({ result: 'open' }), entry({ result: 'gone_fishing' })]);
    assert.match(open ?? '', messagePattern(activityMessages.incomplete));
    assert.match(unknown ?? '', messagePattern(stateMessages.notReported));
  });

  it('keeps each entry on one line and marks a missing time', () => {
    const lines = entriesOf([entry({ at: null, actor: null, target: 'a\nb\u202ec', message: null })]);
    assert.equal(lines.length, 1);
    assertStartsWith(lines[0], activityMessages.timeNotReported());
    assert.match(lines[0] ?? '', /a\ufffdb\ufffdc$/);
    assertStartsWith(entriesOf([entry({ at: 9e15 })])[0], activityMessages.timeNotReported());
  });

  it('notes when the journal is truncated or empty', () => {
    assert.match(
      journalText({ connectionName: 'x', entries: [entry({})], isTruncated: true }),
      messagePattern(activityMessages.journalTruncated),
    );
    assert.deepEqual(entriesOf([]), [activityMessages.journalEmpty()]);
  });
});
