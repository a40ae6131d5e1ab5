import assert from 'node:assert/strict';
import type { Page } from 'playwright-core';
import { failureStateMessages } from '../../src/domain/states/failureStateMessages.ts';
import { connectionSetupMessages as messages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { accessMessages } from '../../src/ui/access/accessMessages.ts';
import { type SignInService, startSignInService } from '../service/access/signInHarness.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('single sign-on in the editor', function () {
  this.timeout(300_000);
  let service: SignInService;
  let workbench: Workbench;

  before(async () => {
    service = await startSignInService();
    service.provider.users.set('mira', { groups: ['administrator'] });
    workbench = await launchWorkbench();
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await service.stop();
  });

  async function openLink(): Promise<Page> {
    const opened = workbench.page.context().waitForEvent('page');
    await workbench.choose(messagePattern(messages.signInWith));
    const tab = await opened;
    // The editor sends links to local ports through code-server's proxy, which the tests do not start.
    await tab.waitForURL(/challenge=/);
    await tab.goto(tab.url().replace(/^.*\/proxy\/\d+/, service.url));
    return tab;
  }

  async function copyLink(): Promise<Page> {
    const { page } = workbench;
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await workbench.choose(messagePattern(messages.copySignInLink));
    await workbench.quickInput().filter({ hasText: messages.codePrompt() }).waitFor();
    const url = String(await page.evaluate('navigator.clipboard.readText()'));
    const tab = await page.context().newPage();
    await tab.goto(url);
    return tab;
  }

  async function signIn(tab: Page): Promise<void> {
    await tab.getByLabel('User name').or(tab.locator('code')).waitFor();
    if (await tab.getByLabel('User name').isVisible()) {
      await tab.getByLabel('User name').fill('mira');
      await tab.getByRole('button').click();
    }
    const code = await tab.locator('code').innerText();
    await tab.close();
    await workbench.fillInputBox(messagePattern(messages.codePrompt), code);
  }

  it('adds a connection without a key, lists its session, signs out and signs in again', async () => {
    await workbench.runCommand('Proxbox: Add Connection…');
    await workbench.choose(messagePattern(messages.joinAggregator));
    await workbench.fillInputBox(messagePattern(messages.aggregatorAddressPrompt), service.url);
    await signIn(await openLink());
    await workbench.fillInputBox(messagePattern(messages.namePrompt), 'Team');
    await workbench.runCommand('Proxbox: Manage Access');
    const page = await workbench.webviewFrame(accessMessages.title());
    await page
      .getByRole('row')
      .filter({ hasText: accessMessages.editor() })
      .getByRole('rowheader', { name: 'mira (SSO)' })
      .waitFor();
    await workbench.saveForReview('access');

    await workbench.runCommand('Proxbox: Sign Out');
    const signedOut = workbench.page
      .locator('.part.sidebar')
      .getByText(failureStateMessages.signedOut())
      .first();
    await signedOut.waitFor();
    await workbench.saveForReview('signed-out');
    assert.deepEqual((await service.asRoot('GET', '/auth/sessions')).json(), { sessions: [] });

    await workbench.runCommand('Proxbox: Sign In…');
    await signIn(await copyLink());
    await signedOut.waitFor({ state: 'hidden' });
    assert.doesNotMatch(workbench.readLogs(), /_session-/);
  });
});
