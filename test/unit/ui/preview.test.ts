import assert from 'node:assert/strict';
import { reviewLines } from '../../../src/cli/terminalPreview.ts';
import type { Finding, FindingSubject } from '../../../src/contract/operate/finding.ts';
import { ConfirmationPages } from '../../../src/ui/flows/confirmationPages.ts';
import { summaryLines } from '../../../src/ui/preview/previewText.ts';
import { confirmationBlock, type Review } from '../../../src/ui/preview/review.ts';
import { toPreview } from '../../../src/ui/preview/toPreview.ts';

const guest = (vmid: number, setting?: string): FindingSubject => ({
  kind: 'guest',
  name: `g${vmid}`,
  vmid,
  setting,
});

function finding(rank: Finding['rank'], value: string, subject: FindingSubject | null = null): Finding {
  return { code: value, params: {}, subject, rank, label: 'Label', value };
}

const many = (rank: Finding['rank'], count: number): Finding[] =>
  Array.from({ length: count }, (_, index) => finding(rank, `${rank} ${index}`));

const reviewOf = (findings: readonly Finding[]): Review => ({
  title: 'Delete g1?',
  preview: toPreview(findings),
  button: 'Delete',
  name: 'g1',
});

describe('the preview of a change', () => {
  it('leads with the worst finding, shows four facts and collapses the rest', () => {
    const { headline, facts, details } = toPreview([
      ...many('information', 6),
      finding('loses_data', 'Gone'),
    ]);
    assert.deepEqual([headline?.text, headline?.tone, facts.length, details.length], ['Gone', 'loss', 4, 2]);
  });

  it('has no headline for neutral facts', () => {
    assert.equal(toPreview(many('information', 2)).headline, null);
  });

  for (const rank of ['loses_data', 'outage', 'unknown'] as const)
    it(`never collapses the rank ${rank}`, () => {
      const preview = toPreview([...many('weakens_protection', 5), ...many(rank, 9)]);
      assert.equal(summaryLines(preview).filter((line) => line.includes(`${rank} `)).length, 9);
    });

  it('merges equal findings, and names their guests unless the title does', () => {
    const headline = (found: number[], vmids: number[]) =>
      toPreview(
        found.map((vmid) => finding('outage', 'Down', guest(vmid))),
        { vmids },
      ).headline?.text;
    assert.deepEqual(
      [headline([1], [1]), headline([2], [1]), headline([1], [1, 2]), headline([1, 2], [1, 2])],
      ['Down', 'g2: Down', 'g1: Down', '2 guests: Down'],
    );
  });

  it('lists all guests of a counted finding in the details', () => {
    const { details } = toPreview([1, 2, 3, 4, 5].map((vmid) => finding('outage', 'Down', guest(vmid))));
    assert.match(details.join(), /g1, g2, g3, g4, g5/);
  });

  it('merges equal findings across settings', () => {
    const preview = toPreview(
      ['Memory', 'CD drive'].map((name) => finding('later', 'Later', guest(1, name))),
    );
    assert.equal(summaryLines(preview).length, 1);
    assert.match(preview.headline?.text ?? '', /Memory, CD drive/);
  });

  it('shows the age of a time if it has a clock', () => {
    const timed = { ...finding('loses_data', 'UTC'), timed_value: { at: 100, before: 'Last ', after: '' } };
    assert.deepEqual(
      [toPreview([timed], { nowMs: 109_000 }).headline?.text, toPreview([timed]).headline?.text],
      ['Last 9s', 'UTC'],
    );
  });

  it('collapses no risk, even of a low rank', () => {
    const [first = assert.fail(), ...others] = many('weakens_protection', 8);
    const preview = toPreview([...others, { ...first, risk: 'unchecked' }]);
    assert.equal(preview.facts.length, 7);
  });

  it('has a red button only for a loss that confirming causes', () => {
    const loss = reviewOf(many('loses_data', 1));
    assert.deepEqual(
      [loss, { ...loss, isPreliminary: true }, reviewOf(many('outage', 1))].map(
        (review) => confirmationBlock(review).isDestructive,
      ),
      [true, false, false],
    );
  });

  it('fits a terminal, and passes on no control character', () => {
    const long = `${'word '.repeat(40)}\x1b[2J`;
    const review = reviewOf([finding('loses_data', long), finding('later', `${long}.`)]);
    const lines = reviewLines(review, { columns: 80, hasColors: false });
    assert.deepEqual(
      lines.filter((line) => line.length >= 80 || line.includes('\x1b')),
      [],
    );
    assert.equal(lines.join().match(/word/g)?.length, 80);
  });
});

describe('the page of a confirmation', () => {
  function open() {
    const keys = { opened: '', closed: '' };
    const pages = new ConfirmationPages(
      {
        async open(key) {
          keys.opened = key;
        },
        close(key) {
          keys.closed = key;
        },
      },
      () => 'one',
    );
    const review = reviewOf(many('loses_data', 1));
    const answer = pages.confirm(review, confirmationBlock(review, ['101']));
    return { pages, keys, answer, page: pages.pageOf(keys.opened) ?? assert.fail() };
  }

  for (const [value, isConfirmed] of [
    ['g1', true],
    ['101', true],
    ['g2', false],
    ['', false],
  ] as const)
    it(`${isConfirmed ? 'accepts' : 'ignores'} "${value}", and cancels when it is closed`, async () => {
      const { pages, page, keys, answer } = open();
      await page.handle({ kind: 'input', name: 'confirm', value });
      page.dispose();
      assert.deepEqual(
        [await answer, keys.closed, pages.pageOf(keys.opened)],
        [isConfirmed, keys.opened, null],
      );
    });
});
