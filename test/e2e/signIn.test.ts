import assert from 'node:assert/strict';
import { failureStateMessages } from '../../src/domain/states/failureStateMessages.ts';
import { connectionSetupMessages as messages } from '../../src/extension/connections/connectionSetupMessages.ts';
import { accessMessages } from '../../src/ui/access/accessMessages.ts';
import { type SignInService, startSignInService } from '../service/signInHarness.ts';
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

  async function signInThroughBrowser(): Promise<void> {
    const opened = workbench.page.context().waitForEvent('page');
    await workbench.choose(messagePattern(messages.signInWith));
    const tab = await opened;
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
    await signInThroughBrowser();
    await workbench.fillInputBox(messagePattern(messages.namePrompt), 'Team');
    await workbench.runCommand('Proxbox: Manage Access');
    const page = await workbench.webviewFrame(accessMessages.title());
    await page
      .getByRole('row')
      .filter({ hasText: accessMessages.editor() })
      .getByText('mira (SSO)')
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
    await signInThroughBrowser();
    await signedOut.waitFor({ state: 'hidden' });
    assert.doesNotMatch(workbench.readLogs(), /_session-/);
  });
});
