import assert from 'node:assert/strict';
import type { DeletionRequest } from '../../../../src/contract/intent/deletionRequest.ts';
import type { Me } from '../../../../src/contract/intent/identity.ts';
import { RequestNews } from '../../../../src/ui/approvals/requestNews.ts';
import { meWith, ownRequest, pictureWith, requestWith } from './deletionSupport.ts';

describe('news of deletion requests', () => {
  let isOn: boolean;
  let news: RequestNews;
  const look = (requests: readonly DeletionRequest[], me: Me | null = meWith()) =>
    news.look([pictureWith({ requests, me })]);
  const asMira = meWith({ actor: 'mira' });

  beforeEach(() => {
    isOn = true;
    news = new RequestNews({ isOn: () => isOn });
  });

  it('says once that a request has come which waits for our decision, and leads to it', () => {
    assert.deepEqual(look([]), []);
    const [notice, ...others] = look([requestWith()]);
    assert.equal(others.length, 0);
    assert.equal(
      notice?.text,
      'mira asks to delete prod/vm 105 db-01: "decommissioned". It waits for your decision.',
    );
    assert.deepEqual(notice.buttons, [
      { label: 'Review', command: 'proxbox.deletion.open', argument: 'request/api/42' },
    ]);
    assert.deepEqual(look([requestWith()]), []);
  });

  it('names the cluster as the tree does, so that a simulated one has its mark', () => {
    const marked = (requests: readonly DeletionRequest[], me: Me) =>
      news.look([pictureWith({ requests, me, nameCluster: (key) => `${key} (demo)` })])[0]?.text ?? '';
    marked([], meWith());
    assert.match(marked([requestWith()], meWith()), /delete prod \(demo\)\/vm 105/);
    marked([ownRequest()], asMira);
    assert.match(
      marked([ownRequest({ state: 'approved', authorizer: 'tom' })], asMira),
      /prod \(demo\)\/vm 105/,
    );
  });

  it('merges several that come at once', () => {
    look([]);
    const notices = look([requestWith(), requestWith({ id: 43 }), requestWith({ id: 44 })]);
    assert.equal(notices.length, 1);
    assert.match(notices[0]?.text ?? '', /So do 2 other requests\.$/);
  });

  it('says nothing of what was there at the first look, or is seen as somebody else', () => {
    assert.deepEqual(look([requestWith()]), []);
    look([], asMira);
    assert.deepEqual(look([requestWith({ id: 43 })], meWith()), []);
  });

  it('tells the asker who decided, and what', () => {
    const decided = (fields: Record<string, unknown>) => {
      look([ownRequest()], asMira);
      return look([ownRequest(fields)], asMira).map(({ text }) => text);
    };
    const by = (actor: string | null, to_state: string) => [{ at: 1, actor, to_state, note: null }];
    assert.deepEqual(
      decided({ state: 'rejected', reject_reason: 'still billed', history: by('tom', 'rejected') }),
      ['tom rejected your request 42 (prod/vm 105 db-01): "still billed".'],
    );
    assert.deepEqual(decided({ state: 'approved', authorizer: 'tom', history: by('tom', 'approved') }), [
      'tom approved your request 42 (prod/vm 105 db-01). Nothing is destroyed before somebody executes it.',
    ]);
    assert.deepEqual(decided({ state: 'rejected', reject_reason: 'TTL', history: by(null, 'rejected') }), [
      'Your request 42 (prod/vm 105 db-01) was not decided or not executed in time, so it is rejected.',
    ]);
    assert.deepEqual(
      decided({ state: 'rejected', reject_reason: 'my mistake', history: by('mira', 'rejected') }),
      [],
      'who decided knows it',
    );
  });

  it('forms no links from names, and is silent where its kind is off', () => {
    look([]);
    const [notice] = look([requestWith({ name: '[free](command:x)' })]);
    assert.doesNotMatch(notice?.text ?? '', /\]\(/);
    isOn = false;
    assert.deepEqual(look([requestWith({ id: 43 })]), []);
  });
});
