import manifest from '../../package.json' with { type: 'json' };
import { waitUntil } from '../../scripts/lib/processes.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { creationMessages } from '../../src/ui/drafts/creationMessages.ts';
import { editMessages } from '../../src/ui/drafts/editMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { hasSavedTab } from './support/savedTabs.ts';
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

  it('keeps its values across a reload, and creates the VM without a dialog', async () => {
    await workbench
      .tree('Clusters')
      .waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
    await workbench.runCommand('Proxbox: Create VM…');
    await workbench.choose(/lab/);
    const title = `${creationMessages.vmTitle()}: lab`;
    let frame = await workbench.webviewFrame(title);
    await frame
      .getByLabel(creationMessages.source())
      .selectOption({ label: 'ubuntu-24.04.3-live-server-amd64.iso' });
    await frame.getByLabel(editMessages.name(), { exact: true }).fill('desk-1');
    const isSaved = async () =>
      (await workbench.page.evaluate<boolean>(hasSavedTab('form:create-vm'))) &&
      workbench.page.evaluate<boolean>(hasSavedTab('desk-1', `${manifest.publisher}.${manifest.name}`));
    await waitUntil('the editor to save the tab and the draft', isSaved, 90_000);
    await workbench.page.reload();
    frame = await workbench.webviewFrame(title);
    await frame.getByLabel(creationMessages.firmware()).selectOption('uefiWithTpm');
    await frame.getByText(/tpmstate0/).waitFor({ state: 'attached' });
    await workbench.saveForReview('create-vm');
    await frame.getByRole('button', { name: creationMessages.vmTitle() }).click();
    await workbench.waitForNotification(messagePattern(creationMessages.created));
  });
});
