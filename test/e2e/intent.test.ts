import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { lossMessages } from '../../src/aggregator/changes/checks/findings/findingMessages.ts';
import { approvalRequestMessages } from '../../src/aggregator/changes/workflows/approvals/approvalRequestMessages.ts';
import { withNameFirst } from '../../src/contract/guestName.ts';
import { quorumStateMessages } from '../../src/domain/states/quorumStateMessages.ts';
import { activityMessages } from '../../src/ui/activity/activityMessages.ts';
import { approvalViewMessages } from '../../src/ui/approvals/approvalViewMessages.ts';
import { requestPageMessages } from '../../src/ui/approvals/requestPageMessages.ts';
import { changeTextMessages } from '../../src/ui/changes/changeTextMessages.ts';
import { destroyRequestMessages } from '../../src/ui/changes/destroyRequestMessages.ts';
import { requestStateMessages } from '../../src/ui/changes/requestStateMessages.ts';
import { rollbackRequestMessages } from '../../src/ui/changes/rollbackRequestMessages.ts';
import { runStateMessages } from '../../src/ui/changes/runStateMessages.ts';
import { demoTourMessages } from '../../src/ui/demo/demoTourMessages.ts';
import { approvalCommandMessages } from '../../src/ui/flows/approvals/approvalCommandMessages.ts';
import { commandMessages } from '../../src/ui/flows/commandMessages.ts';
import { intentCommandMessages } from '../../src/ui/flows/intent/intentCommandMessages.ts';
import { historyPageMessages } from '../../src/ui/history/historyPageMessages.ts';
import { overviewMessages } from '../../src/ui/overview/overviewMessages.ts';
import { driftMessages } from '../../src/ui/plans/driftMessages.ts';
import { planPageMessages } from '../../src/ui/plans/planPageMessages.ts';
import { predictionPageMessages } from '../../src/ui/prediction/predictionPageMessages.ts';
import { previewMessages } from '../../src/ui/preview/previewMessages.ts';
import { commonMessages } from '../../src/ui/text/commonMessages.ts';
import { inOrder } from '../support/expectedTexts.ts';
import { vmOnCluster } from '../support/guestLabels.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { attemptOptions, waitMs } from './support/locators.ts';
import { waitForText } from './support/pages.ts';
import { launchWorkbench, type ThemeName, themes, type Workbench } from './support/workbench.ts';

const demo = { id: 'demo', name: 'Demo', kind: 'demo', enabled: true };

const documentText = `version: 1
cluster: lab
guests:
  - op: update
    kind: qemu
    vmid: 150
    node: pve1
    cores: 4
    tags: [lab, web]
  - op: create
    kind: qemu
    vmid: 160
    node: pve1
    name: web-4
    cpu_type: host
    memory_mib: 2048
    storage: nas
    disk_gb: 8
  - op: delete
    kind: qemu
    vmid: 105
    node: pve2
    reason: the auditors have their copy
`;

const driftedText = `version: 1
cluster: lab
guests:
  - op: update
    kind: qemu
    vmid: 150
    ha: { state: started }
  - op: update
    kind: qemu
    vmid: 103
    name: renamed # reviewed
`;

describe('changing guests with two-person approval', function () {
  this.timeout(300_000);
  let workbench: Workbench;
  let folder: string;

  before(async () => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-intent-e2e-'));
    mkdirSync(path.join(folder, 'shop'));
    writeFileSync(path.join(folder, 'shop', 'shop.proxbox-intent.yaml'), documentText);
    writeFileSync(path.join(folder, 'shop', 'drifted.proxbox-intent.yaml'), driftedText);
    workbench = await launchWorkbench({
      settings: { 'proxbox.connections': [demo], 'security.workspace.trust.enabled': false },
      folder: path.join(folder, 'shop'),
      viewport: { width: 1500, height: 1100 },
    });
    await workbench.openViewContainer('Proxbox');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    rmSync(folder, { recursive: true, force: true });
  });

  const choose = (label: RegExp, filter?: string): Promise<void> => workbench.choose(label, filter);
  const type = (title: RegExp, text: string): Promise<void> => workbench.fillInputBox(title, text);
  const notice = (expected: RegExp): Promise<void> => workbench.waitForNotification(expected);
  const approvals = () => workbench.tree('Approvals');
  const planFrame = () =>
    workbench.webviewFrame(`${planPageMessages.planTitle()}: shop.proxbox-intent.yaml → lab`);
  const runFrame = () =>
    workbench.webviewFrame(`${planPageMessages.runTitle()}: shop.proxbox-intent.yaml → lab`);
  const applyButton = changeTextMessages.applyButton({ count: 3 });
  const approvedByTom = requestStateMessages.approved({ approver: 'tom' });
  const oldWiki = withNameFirst(vmOnCluster('lab', 105, 'old-wiki'));
  const database = withNameFirst(vmOnCluster('lab', 103, 'db-01'));

  it("opens the demo's waiting request in the Overview's webview, and rejects it", async () => {
    await workbench.runCommand('Proxbox: Show Overview');
    const frame = await workbench.webviewFrame(overviewMessages.title());
    await frame.getByText(demoTourMessages.request()).click();
    await waitForText(frame, messagePattern(requestStateMessages.needsYourApproval));
    await frame.getByRole('button', { name: requestPageMessages.reject() }).click();
    await type(messagePattern(destroyRequestMessages.rejectTitle), 'still in use');
    await waitForText(frame, /still in use/);
  });

  it('plans a document against the live cluster while writes are off', async () => {
    await workbench
      .tree('Clusters')
      .waitForRow('lab', (row) => row.description.includes(quorumStateMessages.quorate()));
    await workbench.runCommand('Proxbox: Disable Write Access…');
    await choose(/lab/);
    await workbench.page
      .getByRole('button', { name: intentCommandMessages.onlyCluster({ cluster: 'lab' }) })
      .click();
    await workbench.openFile('shop.proxbox-intent.yaml');
    await workbench.page.locator('.codelens-decoration').first().waitFor();
    await workbench.runCommand('Proxbox: Plan Changes');
    const counts = [
      changeTextMessages.createCount,
      changeTextMessages.updateCount,
      changeTextMessages.deleteCount,
    ]
      .map((format) => format({ count: 1 }))
      .join(', ');
    const text = await waitForText(await planFrame(), inOrder(counts));
    assert.match(text, messagePattern(planPageMessages.enableWritesToApply));
    await workbench.saveForReview('intent-plan-writes-off');
  });

  it('enables writes for a cluster only after its name is typed', async () => {
    await workbench.runCommand('Proxbox: Enable Write Access…');
    await choose(/lab/);
    await type(messagePattern(changeTextMessages.enableWritesTitle), 'yes');
    await workbench.quickInput().getByText(changeTextMessages.clusterNameMismatch()).waitFor();
    await type(messagePattern(changeTextMessages.enableWritesTitle), 'lab');
    await notice(messagePattern(intentCommandMessages.writesEnabled, { cluster: 'lab' }));
    await workbench.runCommand('Proxbox: Plan Changes');
    await waitForText(await planFrame(), inOrder(applyButton));
    await workbench.saveForReview('intent-plan');
  });

  for (const theme of Object.keys(themes) as ThemeName[])
    it(`shows the plan in ${theme}`, async () => {
      await workbench.setTheme(theme);
      await waitForText(await planFrame(), inOrder(applyButton));
      await workbench.saveForReview(`intent-plan-${theme}`);
    });

  it('applies the plan after the cluster name is typed, and turns the deletion into a request', async () => {
    await workbench.setTheme('dark');
    // The button is also shown while the document is being planned again.
    await waitForText(await planFrame(), inOrder(planPageMessages.verdictReady()));
    await workbench.runCommand('Proxbox: Apply Plan…');
    await workbench.confirmPlan('lab');
    const frame = await workbench.webviewFrame(destroyRequestMessages.title({ id: 2 }));
    await waitForText(frame, messagePattern(requestStateMessages.awaitingApproval));
    await approvals().waitForRow('old-wiki (VM 105)', ({ ariaLabel }) =>
      ariaLabel.includes(approvalViewMessages.requestedBy({ user: 'mira' })),
    );
    assert.ok((await approvals().labels()).includes(approvalViewMessages.groupOthers()));
  });

  it('does not let the requester approve, and shows the reason', async () => {
    await approvals().click('old-wiki (VM 105)');
    const frame = await workbench.webviewFrame(destroyRequestMessages.title({ id: 2 }));
    const text = await waitForText(frame, messagePattern(approvalRequestMessages.ownRequest));
    assert.match(text, /the auditors have their copy/);
    assert.match(text, messagePattern(approvalViewMessages.fourEyesEnforced));
    assert.match(text, messagePattern(requestPageMessages.switchAndApprove, { user: 'tom' }));
    await workbench.saveForReview('deletion-own');
    await workbench.runCommand('Proxbox: Approve Request…');
    await notice(messagePattern(approvalCommandMessages.noneToApprove));
  });

  it("lets a second person approve and execute by typing the guest's VMID or name", async () => {
    await workbench.runCommand('Proxbox: Switch Identity…');
    await choose(/tom/);
    await approvals().waitForRow(approvalViewMessages.groupMine());
    await approvals().waitForRow(approvalViewMessages.approver({ user: 'tom' }));
    const frame = await workbench.webviewFrame(destroyRequestMessages.title({ id: 2 }));
    await waitForText(frame, messagePattern(requestStateMessages.needsYourApproval));
    await workbench.saveForReview('deletion-second-person');
    await workbench.runCommand('Proxbox: Approve Request…');
    await choose(/old-wiki/);
    const confirmation = await workbench.confirmOnPage(
      messagePattern(destroyRequestMessages.approveTitle),
      '104',
    );
    await confirmation.getByText(previewMessages.nameMismatch({ name: 'old-wiki' })).waitFor();
    await workbench.confirmOnPage(messagePattern(destroyRequestMessages.approveTitle), '105');
    await approvals().waitForRow('old-wiki (VM 105)', ({ ariaLabel }) => ariaLabel.includes(approvedByTom));
    await workbench.runCommand('Proxbox: Execute Request…');
    await choose(/old-wiki/);
    await workbench.confirmOnPage(messagePattern(destroyRequestMessages.command), 'old-wiki');
    await notice(
      messagePattern(requestStateMessages.result, {
        guest: oldWiki,
        state: destroyRequestMessages.succeeded(),
      }),
    );
    await waitForText(frame, messagePattern(destroyRequestMessages.succeeded));
    await workbench.saveForReview('deletion-destroyed');
    // The palette lists this command only for a document or its plan.
    await workbench.page
      .locator('.tab', { hasText: /^\s*shop\.proxbox-intent\.yaml/ })
      .first()
      .click();
    await workbench.runCommand('Proxbox: Show Plan');
    await waitForText(
      await runFrame(),
      inOrder(runStateMessages.applied(), 'old-wiki (VM 105)', destroyRequestMessages.succeeded()),
    );
  });

  it('rolls a guest back to a snapshot after a second person approves', async () => {
    await workbench.runCommand('Proxbox: Switch Identity…');
    await choose(/mira/);
    await approvals().waitForRow(approvalViewMessages.approver({ user: 'mira' }));
    await workbench.runCommand('Proxbox: Roll Back to Snapshot…');
    await choose(/db-01 \(VM 103\)/, 'cluster:lab db-01');
    await workbench.quickInput().getByText('before-upgrade').waitFor();
    await workbench.saveForReview('rollback-choice');
    await choose(/before-upgrade/);
    await type(
      messagePattern(approvalCommandMessages.rollbackTitle, { snapshot: 'before-upgrade' }),
      'the upgrade broke the search',
    );
    const frame = await workbench.webviewFrame(rollbackRequestMessages.title({ id: 3 }));
    await waitForText(frame, messagePattern(lossMessages.sinceAge));
    await workbench.saveForReview('rollback-own');
    await workbench.runCommand('Proxbox: Switch Identity…');
    await choose(/tom/);
    await approvals().waitForRow('db-01 (VM 103)', ({ ariaLabel }) =>
      messagePattern(changeTextMessages.withSnapshot, { snapshot: 'before-upgrade' }).test(ariaLabel),
    );
    await workbench.runCommand('Proxbox: Approve Request…');
    await choose(/db-01/);
    await workbench.confirmOnPage(messagePattern(rollbackRequestMessages.approveTitle), 'db-01');
    await approvals().waitForRow('db-01 (VM 103)', ({ ariaLabel }) => ariaLabel.includes(approvedByTom));
    await workbench.runCommand('Proxbox: Execute Request…');
    await choose(/db-01/);
    await workbench.confirmOnPage(messagePattern(rollbackRequestMessages.command), 'db-01');
    await notice(
      messagePattern(requestStateMessages.result, {
        guest: database,
        state: rollbackRequestMessages.succeeded(),
      }),
    );
    await workbench.saveForReview('rollback-done');
  });

  it('has removed the guest from the cluster and left the journal intact', async () => {
    const input = workbench.quickInput().locator('input').first();
    const hits = (text: string) => workbench.quickInput().locator('.monaco-list-row', { hasText: text });
    // The HA manager drops the resource in its next cycle, and search results do not refresh by themselves.
    await waitUntil(
      'the guest to disappear from the search',
      async () => {
        // A page that takes the focus late closes the search.
        if (!(await input.isVisible())) await workbench.runCommand('Proxbox: Search Everything…');
        await input.fill('web-1', attemptOptions);
        await hits('web-1').first().waitFor(attemptOptions);
        await input.fill('old-wiki', attemptOptions);
        await hits('web-1')
          .first()
          .waitFor({ state: 'detached', ...attemptOptions });
        return (await hits('old-wiki').count()) === 0;
      },
      waitMs,
      1_000,
    );
    await workbench.page.keyboard.press('Escape');
    await workbench.quickInput().waitFor({ state: 'hidden' });
    await workbench.runCommand('View: Close All Editor Groups');
    await workbench.runCommand('Proxbox: Show History');
    const subtitle = historyPageMessages.subtitle({
      scope: commonMessages.allClusters(),
      range: historyPageMessages.lastDay(),
    });
    const history = await workbench.webviewFrame(historyPageMessages.tab({ subtitle }));
    await history.getByRole('button', { name: historyPageMessages.journal() }).click();
    await history.getByRole('menuitem', { name: activityMessages.verifyJournal() }).click();
    await notice(messagePattern(commandMessages.journalIntact, { name: 'Demo', count: /\d+/ }));
    const logs = workbench.readLogs();
    assert.ok(!/x-proxbox-api-key/i.test(logs));
  });

  it('shows the live value of a drifted field, and takes it without losing the comment', async () => {
    await workbench.runCommand('View: Close All Editor Groups');
    await workbench.openFile('drifted.proxbox-intent.yaml');
    const line = workbench.page.locator('.view-line', { hasText: 'reviewed' });
    await line.getByText(driftMessages.liveValue({ value: 'db-01' })).waitFor();
    await workbench.saveForReview('intent-drift');
    await line.getByText('renamed').click();
    await workbench.runCommand('Auto Fix...');
    await line.filter({ hasText: 'name: db-01 # reviewed' }).waitFor();
    await workbench.runCommand('Proxbox: Plan Changes');
    const title = `${planPageMessages.planTitle()}: drifted.proxbox-intent.yaml → lab`;
    await waitForText(await workbench.webviewFrame(title), /HA state: unmanaged → started/);
    await workbench.saveForReview('intent-plan-ha');
  });

  it('exports a cluster as a document', async () => {
    await workbench.runCommand('View: Close All Editor Groups');
    await workbench.runCommand('Proxbox: Export as Document');
    await choose(/lab/);
    await choose(messagePattern(intentCommandMessages.allGuests));
    await workbench.page.locator('.view-line', { hasText: 'op: ensure' }).first().waitFor();
    await workbench.saveForReview('intent-export');
  });

  it('predicts a node failure, and updates the prediction when another node is selected', async () => {
    await workbench.runCommand('Proxbox: What If…');
    await choose(/pve3/, 'pve3');
    const subtitle = predictionPageMessages.failureSubtitle({ nodes: 'pve3', count: 1, cluster: 'lab' });
    const frame = await workbench.webviewFrame(`${predictionPageMessages.whatIfTitle()}: ${subtitle}`);
    await waitForText(
      frame,
      messagePattern(predictionPageMessages.quorumHoldsWithVotes, { votes: 2, needed: 2 }),
    );
    await waitForText(frame, /cad-licence/);
    await workbench.saveForReview('what-if');
    await frame.getByRole('button', { name: /\(pve2\)/ }).click();
    await waitForText(
      frame,
      messagePattern(predictionPageMessages.quorumLostWithVotes, { votes: 1, needed: 2 }),
    );
  });
});
