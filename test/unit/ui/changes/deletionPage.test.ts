import assert from 'node:assert/strict';
import {
  type DeletionComparison,
  deletionComparisonSchema,
} from '../../../../src/contract/intent/deletionRequest.ts';
import type { Me } from '../../../../src/contract/intent/identity.ts';
import { comparisonTexts } from '../../../../src/ui/approvals/deletionComparison.ts';
import {
  approveConfirmation,
  deletionObstacle,
  executeConfirmation,
} from '../../../../src/ui/approvals/deletionConfirmations.ts';
import { type DeletionFacts, deletionContent } from '../../../../src/ui/approvals/deletionPage.ts';
import { allowanceOf } from '../../../../src/ui/changes/deletionStates.ts';
import { disksText } from '../../../../src/ui/changes/disksText.ts';
import type { PageContent } from '../../../../src/ui/pages/consolePage.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { meWith, nowMs, ownRequest, requestWith } from './deletionSupport.ts';

const compared = (fields: Record<string, unknown>): DeletionComparison =>
  deletionComparisonSchema.parse({ message: 'Said by the server.', changes: [], ...fields });

const page = (fields: Partial<DeletionFacts> = {}) =>
  deletionContent({
    requestId: 42,
    request: requestWith(),
    comparison: { kind: 'read', comparison: compared({ live: 'same' }) },
    me: meWith(),
    failure: null,
    clockOffsetMs: 0,
    nowMs,
    ...fields,
  });

/** Decisions that the page offers, each with the reason why it is off. */
const decisions = (content: PageContent) =>
  Object.fromEntries(
    content.blocks
      .flatMap((block) => (block.kind === 'buttons' ? block.buttons : []))
      .map(({ label, off }) => [label, off]),
  );

describe('page of a deletion request', () => {
  it('says who asked and why, what would be lost and what HA does', () => {
    const content = page();
    assert.equal(content.subtitle, 'prod/vm 105 db-01 on pve2');
    const text = pageText(content);
    assert.match(
      text,
      /^Asked by mira 2 h ago: "decommissioned"\. Expires in .* unless somebody decides\.$/m,
    );
    assert.match(text, /^Would be lost:\n- 2 disks, 40 GiB$/m);
    assert.match(text, /^- running when asked$/m);
    assert.match(text, /^HA impact:\n- Rule keep-db goes with it\.$/m);
    assert.deepEqual(decisions(content), {
      'Approve…': null,
      'Reject…': null,
      'Compare with Live Guest': null,
      'Destroy prod/vm 105 db-01…': 'This request is pending.',
    });
  });

  it('names what is done by the request itself, also when this version does not know it', () => {
    const labelOf = (action: string) =>
      Object.keys(decisions(page({ request: requestWith({ action }) }))).at(-1);
    assert.equal(labelOf('rollback'), 'Roll Back prod/vm 105 db-01…');
    assert.equal(labelOf('move'), 'Execute Request on prod/vm 105 db-01…');
    const asked = executeConfirmation(requestWith({ action: 'move' }), nowMs);
    assert.ok(asked.kind === 'typed');
    assert.match(asked.prompt, /does not know what was asked for.* Type the guest's name to go on\.$/);
  });

  it('tells what is lost from what may be and what would be', () => {
    for (const [state, outcome, title] of [
      ['succeeded', 'done', 'Lost'],
      ['failed', 'partly_done', 'Lost'],
      ['failed', 'unknown', 'May be lost'],
      ['approved', null, 'Would be lost'],
    ] as const)
      assert.match(
        pageText(page({ request: requestWith({ state, outcome }) })),
        new RegExp(`^${title}:$`, 'm'),
        `${state} ${outcome}`,
      );
  });

  it('offers nothing about a request that was not read yet', () => {
    const content = page({ request: null, failure: 'prod-api: no answer.' });
    assert.deepEqual(content.blocks, []);
    assert.match(pageText(content), /not reported/);
  });

  it('names who made a key that somebody else decided with', () => {
    const step = { at: nowMs / 1000, actor: 'tom', to_state: 'approved' };
    const textOf = (maker: string | null) =>
      /approved by .*/.exec(
        pageText(page({ request: requestWith({ history: [{ ...step, key_made_by: maker }] }) })),
      )?.[0];
    assert.deepEqual(['anna', 'tom', null].map(textOf), [
      'approved by tom (key made by anna)',
      'approved by tom',
      'approved by tom',
    ]);
  });

  it('gives the requester the reason instead of a button', () => {
    const reason = 'You asked for this, so somebody else decides.';
    assert.equal(decisions(page({ request: ownRequest() }))['Approve…'], reason);
  });

  it('leaves every decision off when the server does not say what we may', () => {
    const { 'Compare with Live Guest': _compare, ...rest } = decisions(
      page({ request: requestWith({ may: null }) }),
    );
    assert.equal(Object.keys(rest).length, 3);
    for (const reason of Object.values(rest)) assert.match(reason ?? '', /did not say/);
  });

  it('has no decisions once it is executed, nor once it is over', () => {
    for (const state of ['executing', 'succeeded', 'failed', 'rejected']) {
      const content = page({ request: requestWith({ state }) });
      assert.deepEqual(Object.keys(decisions(content)), ['Compare with Live Guest'], state);
      assert.doesNotMatch(pageText(content), /Rejected by itself/);
    }
  });

  it('asks for one approval only, and says until when it has to be executed', () => {
    const may = { allowed: true, code: null, message: null };
    const approved = requestWith({
      state: 'approved',
      authorizer: 'tom',
      may: { approve: may, reject: may, execute: may },
    });
    const content = page({ request: approved });
    assert.deepEqual(
      [decisions(content)['Approve…'], decisions(content)['Destroy prod/vm 105 db-01…']],
      [undefined, null],
    );
    assert.match(pageText(content), /Expires in .* unless somebody executes it\./);
    assert.match(allowanceOf(approved, 'approve')?.message ?? '', /approved by tom already/);
  });

  it('says what held up an approved order, and who goes on with it', () => {
    const error = 'Guest 105 of prod is locked (backup).';
    const banner = (fields: Record<string, unknown>) =>
      page({ request: requestWith({ state: 'approved', error, ...fields }) }).banners[0];
    const { what, why, next } = banner({}) ?? {};
    assert.deepEqual([what, why], ['Not destroyed yet. The approval stands.', error]);
    assert.match(next ?? '', /^Execute it/);
    assert.match(
      banner({ executed_by: 'tom', executed_at: 1 })?.next ?? '',
      /^The server continues by itself/,
    );
    assert.equal(page({ request: requestWith({ state: 'approved' }) }).banners.length, 0);
  });

  it('counts no keys as unchanged of a guest that is not there', () => {
    const text = (live: string) =>
      pageText(page({ comparison: { kind: 'read', comparison: compared({ live, message: '' }) } }));
    assert.match(text('same'), /same as when asked\n4 keys unchanged/);
    for (const live of ['gone', 'replaced', 'word of tomorrow'])
      assert.doesNotMatch(text(live), /keys unchanged/, live);
  });

  it('adds up disks by their sizes, and says when one tells none', () => {
    const disks = (...values: string[]) => disksText(values.map((value, index) => [`scsi${index}`, value]));
    assert.equal(disks('a:b,size=512G', 'a:c,iothread=1,size=1T'), '2 disks, 1.5 TiB');
    assert.equal(disks('a:b,size=32G', '/dev/sdb'), '2 disks, at least 32 GiB');
    assert.equal(disks('/dev/sdb'), '1 disk');
  });

  it('warns when the guest is not what it was, and alarms when it is another', () => {
    const changes = [{ key: 'name', when_asked: 'db-01', now: 'db-01-new' }];
    const changed = page({
      comparison: { kind: 'read', comparison: compared({ live: 'changed', changes }) },
    });
    assert.equal(changed.banners[0]?.tone, 'warn');
    assert.match(changed.banners[0]?.why ?? '', /name was db-01, is db-01-new/);
    assert.match(pageText(changed), /^- name · db-01 · db-01-new\n3 keys unchanged\.$/m);
    const replaced = page({ comparison: { kind: 'read', comparison: compared({ live: 'replaced' }) } });
    assert.equal(replaced.banners[0]?.tone, 'fail');
  });

  it('asks nobody to type the name of a guest that would not be the one that goes', () => {
    const obstacle = (fields: Record<string, unknown>) => deletionObstacle(requestWith(), compared(fields));
    const changes = [{ key: 'name', when_asked: 'db-01', now: 'payroll-prod' }];
    assert.equal(obstacle({ live: 'same' }), null);
    assert.equal(obstacle({ live: 'changed', changes, material: false }), null);
    assert.match(
      obstacle({ live: 'changed', changes, material: true }) ?? '',
      /has changed .*\(name\).*ask again/,
    );
    assert.match(obstacle({ live: 'changed', changes }) ?? '', /has changed/, 'a server that does not tell');
    assert.match(obstacle({ live: 'replaced' }) ?? '', /is another guest now/);
    assert.match(obstacle({ live: 'gone' }) ?? '', /no longer exists/);
    assert.match(obstacle({ live: 'unknown' }) ?? '', /could not be compared/);
    assert.match(obstacle({ live: 'word of tomorrow' }) ?? '', /could not be compared/);
  });

  it('never calls a comparison that failed or is not reported the same', () => {
    for (const comparison of [
      { kind: 'failed', message: 'no answer' },
      { kind: 'read', comparison: compared({ live: 'word of tomorrow' }) },
    ] as const)
      assert.match(pageText(page({ comparison })), /When asked and now:\n(not compared|not reported) /);
  });

  it('says how four eyes stand', () => {
    const standing = (me: Me | null) => /Four eyes:\n(.*)/.exec(pageText(page({ me })))?.[1] ?? '';
    assert.match(standing(meWith()), /^four eyes enforced by the server · You are tom/);
    assert.match(standing(meWith({ four_eyes: false })), /^server does not enforce four eyes/);
    assert.match(standing(meWith({ self_approval_allowed: true })), /^own requests may be approved/);
    assert.match(standing(null), /^not reported/);
  });

  it('compares both sides key by key', () => {
    const texts = comparisonTexts(
      requestWith(),
      compared({ live: 'changed', changes: [{ key: 'cores', when_asked: '2', now: '4' }] }),
    );
    assert.match(texts.asked, /^cores: 2$/m);
    assert.match(texts.now, /^cores: 4$/m);
    assert.match(texts.now, /^scsi0: /m);
    const gone = comparisonTexts(requestWith(), compared({ live: 'gone' }));
    assert.match(gone.now, /no longer exists/);
    assert.doesNotMatch(gone.now, /scsi0/);
  });

  it('offers to shut down a guest that has to be off to be destroyed', () => {
    const offers = (fields: Partial<DeletionFacts>) => 'Shut Down…' in decisions(page(fields));
    const runningGuest = 'guest:c.prod/105';
    assert.ok(offers({ runningGuest }));
    assert.ok(!offers({}));
    assert.ok(!offers({ runningGuest, request: requestWith({ state: 'rejected' }) }));
  });
});

describe('questions before a deletion', () => {
  it('ask for the VMID to approve and for the name to destroy', () => {
    const approve = approveConfirmation(requestWith(), nowMs);
    assert.equal(approve.kind === 'typed' && approve.expected, '105');
    const execute = executeConfirmation(requestWith(), nowMs);
    assert.ok(execute.kind === 'typed');
    assert.equal(execute.expected, 'db-01');
    assert.equal(
      execute.prompt,
      "2 disks, 40 GiB, gone for good; HA: Rule keep-db goes with it. Type the guest's name to destroy it.",
    );
    const nameless = executeConfirmation(requestWith({ name: null }), nowMs);
    assert.equal(nameless.kind === 'typed' && nameless.expected, '105');
    const snapshot = {
      name: 'before-upgrade',
      taken_at: nowMs / 1000 - 7_200,
      description: null,
      with_memory: false,
    };
    const back = executeConfirmation(requestWith({ action: 'rollback', snapshot }), nowMs);
    assert.ok(back.kind === 'typed');
    assert.match(back.title, /^Roll Back .*db-01 to before-upgrade now$/);
    assert.match(back.prompt, /written to its disks in the last 2 h is lost/);
  });
});
