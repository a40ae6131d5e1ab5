import assert from 'node:assert/strict';
import { requestComparisonSchema } from '../../src/contract/intent/approvalRequest.ts';
import { type RequestPageInput, requestContent } from '../../src/ui/approvals/requestContent.ts';
import { requestPageMessages } from '../../src/ui/approvals/requestPageMessages.ts';
import { destroyRequestMessages } from '../../src/ui/changes/destroyRequestMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { meWith, nowMs, ownRequest, requestWith } from '../unit/ui/changes/approvalRequestSupport.ts';
import { assertLayoutAndAccessibility } from './support/layoutChecks.ts';
import { openPage, type PageHarness, type ThemeName, themes } from './support/pageHarness.ts';

const hostile = '<img src=x onerror="window.hacked=1">';

describe('page of a deletion request in a browser', () => {
  let shown: PageHarness;

  before(async () => {
    shown = await openPage();
  });
  after(() => shown.close());

  const post = (fields: Partial<RequestPageInput> = {}) =>
    shown.show(
      requestContent({
        requestId: 42,
        request: requestWith(),
        comparison: {
          kind: 'read',
          comparison: requestComparisonSchema.parse({
            liveState: 'changed',
            last_backup: { state: 'found', storage: 'pbs' },
            message: 'Changed since.',
            changes: [{ key: 'name', requestedValue: 'db-01', currentValue: hostile }],
          }),
        },
        me: meWith(),
        failure: null,
        clockOffsetMs: 0,
        nowMs,
        ...fields,
      }),
      nowMs,
    );
  const last = async () => (await shown.sent()).at(-1);

  it('sends button presses to the extension', async () => {
    await post();
    await shown.page.locator('vscode-button', { hasText: requestPageMessages.approve() }).click();
    assert.deepEqual(await last(), { type: 'action', action: { kind: 'input', name: 'approve', value: '' } });
    await shown.page.locator('vscode-button', { hasText: requestPageMessages.compare() }).click();
    assert.deepEqual(await last(), { type: 'action', action: { kind: 'input', name: 'compare', value: '' } });
  });

  it('shows Destroy in a different color than Approve', async () => {
    const colorOf = (label: string | RegExp) =>
      shown.page
        .locator('vscode-button', { hasText: label })
        .evaluate((button) => getComputedStyle(button).backgroundColor);
    const destroy = messagePattern(destroyRequestMessages.command);
    await post();
    assert.equal(await colorOf(requestPageMessages.approve()), 'rgb(0, 120, 212)');

    const allowed = { allowed: true, code: null, message: null };
    await post({
      request: requestWith({
        state: 'approved',
        allowedActions: { approve: allowed, reject: allowed, execute: allowed },
      }),
    });
    assert.equal(await colorOf(destroy), 'rgb(199, 46, 15)');
  });

  it('shows the reason above a disabled button, which sends nothing', async () => {
    await post({ request: ownRequest() });
    const action = shown.page.locator('vscode-button', { hasText: requestPageMessages.approve() });
    const reason = ownRequest().allowedActions?.approve.message;
    assert.ok(reason && (await shown.page.locator('body').innerText()).includes(reason));
    const before = (await shown.sent()).length;
    await action.click({ force: true });
    assert.equal((await shown.sent()).length, before);
  });

  it('escapes untrusted text', async () => {
    await post();
    assert.equal(await shown.page.evaluate('window.hacked'), undefined);
    assert.match(await shown.page.locator('table').innerText(), /<img src=x/);
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`is accessible in ${theme} at every width`, async () => {
      await post();
      await assertLayoutAndAccessibility(shown, 'deletion', theme);
    });
});
