import manifest from '../../package.json' with { type: 'json' };
import { waitUntil } from '../../scripts/lib/processes.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { formatGuestTitle } from '../../src/ui/changes/planText.ts';
import { creationMessages } from '../../src/ui/drafts/creationMessages.ts';
import { editMessages } from '../../src/ui/drafts/editMessages.ts';
import { formMessages } from '../../src/ui/forms/formMessages.ts';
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

  it("closes the form after an edit, and shows the guest's page", async () => {
    await workbench.runCommand('Proxbox: Edit Cloud-Init…');
    await workbench.choose(/debian-12-template/, 'cluster:lab debian-12-template');
    const subject = formatGuestTitle({ kind: 'qemu', vmid: 900, name: 'debian-12-template' });
    const tab = workbench.page.locator('.tab.active');
    const frame = await workbench.webviewFrame(
      `${editMessages.hardwareTitle()}: ${formMessages.onCluster({ subject, cluster: 'lab' })}`,
    );
    await frame.locator('[id="field-cloud_init.user"]').fill('edited-user');
    await frame
      .locator('.form-plan-content:not(.stale)')
      .getByText('edited-user')
      .filter({ visible: true })
      .first()
      .waitFor();
    await frame.locator('#field-newDevice').scrollIntoViewIfNeeded();
    await workbench.saveForReview('edit-guest-dark');
    await workbench.setTheme('light');
    await workbench.saveForReview('edit-guest-light');
    const formTab = await tab.getAttribute('data-resource-name');
    await frame.locator('.form-submit').click();
    await workbench.waitForNotification(messagePattern(editMessages.edited));
    await workbench.page.locator(`.tab[data-resource-name="${formTab}"]`).waitFor({ state: 'detached' });
    await tab.filter({ hasText: 'debian-12-template' }).waitFor();
    await (await workbench.webviewFrame(formMessages.onCluster({ subject, cluster: 'lab' })))
      .getByText('edited-user')
      .first()
      .waitFor();
    await workbench.saveForReview('after-edit');
  });
});
