import assert from 'node:assert/strict';
import { askWithPreview } from '../../../../src/ui/flows/askWithPreview.ts';
import type { Host } from '../../../../src/ui/host/host.ts';
import { maxDialogLines } from '../../../../src/ui/preview/previewText.ts';
import { sentenceFindings } from '../../../../src/ui/preview/releasedFindings.ts';
import type { Review } from '../../../../src/ui/preview/review.ts';
import { toPreview } from '../../../../src/ui/preview/toPreview.ts';

describe('a question about a change with several buttons', () => {
  const ask = async (outages: number, pressed: string, isConfirmed = true) => {
    const dialogs: string[] = [];
    const pages: Review[] = [];
    const host = {
      ask: async (title: string, detail: string) => {
        dialogs.push(`${title}\n${detail}`);
        return pressed;
      },
      confirm: async ({ review }) => {
        pages.push(review ?? assert.fail());
        return isConfirmed;
      },
    } as Pick<Host, 'confirm'> as Host;
    const sentences = Array.from({ length: outages }, (_, index) => `Guest ${index} will stop`);
    const question = { title: 'Drain?', preview: toPreview(sentenceFindings('outage', sentences)) };
    const answer = await askWithPreview(host, question, { drain: 'Drain', plan: 'Show Plan' }, ['plan']);
    return { answer, dialogs, pages };
  };

  it('takes one step if its preview fits in a dialog', async () => {
    const { answer, dialogs, pages } = await ask(3, 'drain');
    assert.deepEqual([answer, pages], ['drain', []]);
    assert.match(dialogs[0] ?? '', /Guest 2/);
  });

  it('keeps the dialog short, and confirms a long preview whole on a page', async () => {
    const { answer, dialogs, pages } = await ask(20, 'drain');
    assert.ok((dialogs[0] ?? '').split('\n').length <= maxDialogLines);
    assert.deepEqual([answer, pages[0]?.button, pages[0]?.preview.facts.length], ['drain', 'Drain', 19]);
    assert.equal((await ask(20, 'drain', false)).answer, undefined);
  });

  it('keeps the dialog short if no button makes a change, and opens the whole text on request', async () => {
    const shown: string[] = [];
    const host = {
      ask: async (_title: string, detail: string) => shown.push(detail) && 'details',
      showText: async (source) => void shown.push('content' in source ? source.content : ''),
    } as Pick<Host, 'showText'> as Host;
    const remarks = Array.from({ length: 20 }, (_, index) => `Guest ${index} stays`);
    const answer = await askWithPreview(host, { title: 'Drain?', remarks }, { plan: 'Show Plan' }, ['plan']);
    assert.equal(answer, undefined);
    assert.ok((shown[0] ?? '').split('\n').length < maxDialogLines);
    assert.deepEqual(shown[1]?.trim().split('\n'), remarks);
  });

  it('needs no page for a button that changes nothing', async () => {
    const { answer, pages } = await ask(20, 'plan');
    assert.deepEqual([answer, pages], ['plan', []]);
  });
});
