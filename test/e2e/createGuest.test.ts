import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { creationMessages } from '../../src/ui/drafts/creationMessages.ts';
import { intentCommandMessages } from '../../src/ui/flows/intent/intentCommandMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { waitForText } from './support/pages.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('the form of Create VM', function () {
  this.timeout(300_000);
  let workbench: Workbench;
  before(async () => {
    workbench = await launchWorkbench({
      settings: {
        'proxbox.connections': [{ id: 'demo', name: 'Demo', kind: 'demo', enabled: true }],
        'security.workspace.trust.enabled': false,
      },
    });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(() => workbench.close());

  it('changes a setting on the page, and creates the VM without a dialog', async () => {
    await workbench
      .tree('Clusters')
      .waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
    await workbench.runCommand('Proxbox: Enable Write Access…');
    await workbench.choose(/lab/);
    await workbench.fillInputBox(messagePattern(changeTextMessages.enableWritesTitle), 'lab');
    await workbench.waitForNotification(messagePattern(intentCommandMessages.writesEnabled));
    await workbench.runCommand('Proxbox: Create VM…');
    await workbench.choose(/lab/);
    await workbench.choose(/ubuntu-24.04.3/);
    await workbench.quickInput().getByText(creationMessages.namePrompt()).waitFor();
    await workbench.fillInputBox(new RegExp(creationMessages.vmTitle()), 'desk-1');
    const frame = await workbench.webviewFrame(
      `${planPageMessages.planTitle()}: ${creationMessages.vmTitle()} → lab`,
    );
    await frame.getByText(creationMessages.bios()).click();
    await workbench.choose(/TPM/);
    await waitForText(frame, /tpmstate0/);
    await workbench.saveForReview('create-vm');
    await frame.getByRole('button', { name: creationMessages.vmTitle() }).click();
    await workbench.waitForNotification(messagePattern(creationMessages.created));
  });
});
