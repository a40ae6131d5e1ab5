import assert from 'node:assert/strict';
import { pictureOf } from '../../../../src/domain/prediction/pictureOf.ts';
import { haDocument } from '../../../../src/ui/checks/haDocument.ts';
import { alarmProblems } from '../../../../src/ui/checks/problems.ts';
import { buildGuest, buildLostNode } from '../../../support/fleetBuilders.ts';
import { openAlarms } from './support.ts';

describe("alarms in the editor's problems", () => {
  it('stand at the line of their cluster, as serious as they are', async () => {
    const bench = await openAlarms();
    await bench.change(
      { quorum: { votes: 2, margin: 0 } },
      { nodes: [buildLostNode('pve3', bench.clock.now())], guests: [buildGuest(104, { status: 'paused' })] },
    );
    const picture = pictureOf(bench.model, bench.clusterId);
    assert.ok(picture !== null);
    const document = haDocument(picture, 'prod');
    const problems = alarmProblems(bench.alarms(), document);
    assert.deepEqual(
      problems.map(({ code, severity }) => [code, severity]),
      [
        ['nodeLost', 'error'],
        ['guestPaused', 'information'],
      ],
    );
    assert.match(
      problems[0]?.message ?? '',
      /^pve3 lost · 3 guests down\. .* Next: Check power and network\.$/,
    );
    const line = document.lineAt(problems[0]?.range.line ?? -1);
    assert.notEqual(line, '');
    const plain = alarmProblems(
      bench.alarms().map((alarm) => ({ ...alarm, nextStep: '' })),
      document,
    );
    assert.ok(plain.every(({ message }) => !message.includes('Next:')));
    bench.close();
  });
});
