import assert from 'node:assert/strict';
import { clusterSnapshotOf } from '../../../../src/domain/prediction/modelSnapshot.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { haDocument } from '../../../../src/ui/checks/haDocument.ts';
import { alarmProblems } from '../../../../src/ui/checks/problems.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { inOrder } from '../../../support/expectedTexts.ts';
import { buildGuest, buildOfflineNode } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { offlineHeadline } from '../expectedText.ts';
import { openAlarmFixture } from './support.ts';

describe('alarms in the Problems panel', () => {
  it("appear on their cluster's line with a matching severity", async () => {
    const fixture = await openAlarmFixture();
    await fixture.change(
      { quorum: { votes: 2, margin: 0 } },
      {
        nodes: [buildOfflineNode('pve3', fixture.clock.now())],
        guests: [buildGuest(104, { status: 'paused' })],
      },
    );
    await fixture.clock.advance(25_000);
    const records = clusterSnapshotOf(fixture.model, fixture.clusterId);
    assert.ok(records !== null);
    const document = haDocument(records, 'prod');
    const problems = alarmProblems(fixture.alarms(), document);
    assert.deepEqual(
      problems.map(({ code, severity }) => [code, severity]),
      [
        ['nodeLost', 'error'],
        ['guestPaused', 'information'],
      ],
    );
    assert.match(
      problems[0]?.message ?? '',
      inOrder(
        offlineHeadline('pve3', 3),
        commonMessages.nextStep({ step: stateMessages.checkPowerAndNetwork() }),
        /$/,
      ),
    );
    const line = document.lineAt(problems[0]?.range.line ?? -1);
    assert.notEqual(line, '');
    const plain = alarmProblems(
      fixture.alarms().map((alarm) => ({ ...alarm, nextStep: '' })),
      document,
    );
    for (const { message } of plain) assert.doesNotMatch(message, messagePattern(commonMessages.nextStep));
    fixture.close();
  });
});
