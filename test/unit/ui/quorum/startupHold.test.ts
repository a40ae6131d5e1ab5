import assert from 'node:assert/strict';
import type { QuorumSummary } from '../../../../src/ui/quorum/quorumSummary.ts';
import { maxHoldMs, StartupHold } from '../../../../src/ui/quorum/startupHold.ts';

const summary = (text: string, isProvisional: boolean, visible = true): QuorumSummary => ({
  text,
  isProvisional,
  visible,
  accessibleLabel: text,
  background: 'none',
  tooltipMarkdown: text,
  target: { command: 'proxbox.showOverview', argument: undefined },
  nextTickMs: null,
});

describe('the status bar of a new window', () => {
  it('keeps its first provisional text until the status is known, and never holds a later one back', () => {
    const hold = new StartupHold();
    const summaries = [
      summary('none', false, false),
      summary('a', true),
      summary('b', true),
      summary('status', false),
      summary('c', true),
    ];
    assert.deepEqual(
      summaries.map((each) => hold.apply(each, 0).text),
      ['none', 'a', 'a', 'status', 'c'],
    );
  });

  it('shows what is known if the first checks take long', () => {
    const hold = new StartupHold();
    hold.apply(summary('a', true), 0);
    assert.equal(hold.apply(summary('b', true), 1_000).nextTickMs, maxHoldMs - 1_000);
    assert.equal(hold.apply(summary('b', true), maxHoldMs).text, 'b');
  });
});
