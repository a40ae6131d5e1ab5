import assert from 'node:assert/strict';
import type { Frame, Locator } from 'playwright-core';
import { waitUntil } from '../../scripts/lib/processes.ts';
import { alarmMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { guestAlarmMessages } from '../../src/domain/alarms/rules/guestAlarmMessages.ts';
import { notificationMessages } from '../../src/domain/notifications/notificationMessages.ts';
import { placementStateMessages } from '../../src/domain/states/placementStateMessages.ts';
import { predictionMessages } from '../../src/ha/prediction/predictionMessages.ts';
import { type Simulator, startSimulator } from '../../src/simulator/simulator.ts';
import { alarmViewMessages } from '../../src/ui/alarms/alarmViewMessages.ts';
import { clusterPageMessages } from '../../src/ui/cluster/clusterPageMessages.ts';
import { predictionPageMessages } from '../../src/ui/prediction/predictionPageMessages.ts';
import { messagePattern } from '../support/messagePattern.ts';
import { cleanUpAfterFailure } from './support/afterFailure.ts';
import { connectNodes } from './support/connectNodes.ts';
import { incidents, setDatabaseStatus, visibleStatusText } from './support/incidents.ts';
import { waitMs } from './support/locators.ts';
import { waitForText } from './support/pages.ts';
import { withSubject } from './support/textPatterns.ts';
import { launchWorkbench, type Workbench } from './support/workbench.ts';

describe('incidents in a 1024x768 window while another connection is failing', function () {
  this.timeout(300_000);
  let simulator: Simulator;
  let workbench: Workbench;

  before(async () => {
    simulator = await startSimulator({
      clusters: ['prod'],
      noActivity: true,
      speed: 5,
      perNodeAddresses: true,
    });
    // This connection fails because no token is stored for it.
    const clusters = [{ name: 'frankfurt', endpoints: [{ host: '127.0.0.1', port: 9 }] }];
    const broken = { id: 'frankfurt', name: 'Frankfurt', kind: 'proxmox', enabled: true, clusters };
    workbench = await launchWorkbench({
      // The manual needs the Markdown preview.
      hasAllBuiltIns: true,
      viewport: { width: 1024, height: 768 },
      settings: { 'proxbox.connections': [broken] },
    });
    await workbench.openViewContainer('Proxbox');
    await connectNodes(workbench, simulator, 'prod');
  });
  cleanUpAfterFailure(() => workbench);
  after(async () => {
    await workbench.close();
    await simulator.close();
  });

  const waitForPlace = (place: string, read: () => Promise<string>, expected: RegExp) =>
    waitUntil(
      `${place} to show ${expected}`,
      async () => {
        const text = (await read()).replaceAll('\u2060', '');
        if (!expected.test(text)) throw new Error(`It shows: ${text}`);
        return true;
      },
      waitMs,
    );

  /**
   * Asserts that each fact appears in the page's alarm line, and otherwise only in the cluster's row, the status bar
   * and notifications.
   */
  const assertShownOnce = async (page: Frame, facts: readonly RegExp[]): Promise<void> => {
    const textOf = async (where: Locator): Promise<string> =>
      (await where.allInnerTexts()).join('\n').replaceAll('\u2060', '');
    const count = async (): Promise<true> => {
      const places = [
        await textOf(workbench.tree('Clusters').row('prod')),
        await textOf(workbench.page.locator('.part.statusbar')),
        await textOf(page.locator('.banners')),
      ];
      const editor = await textOf(workbench.page.locator('.part'));
      const window = `${editor}\n${await textOf(page.locator('#head, #blocks'))}`;
      for (const fact of facts) {
        // Alarms that remain from earlier incidents state their impact in the same words, with another number.
        const stated = fact.exec(places[2] ?? '')?.[0] ?? '';
        const isImpact = stated.startsWith(', ');
        const counts = [...places, window].map(
          (text) =>
            [...text.matchAll(new RegExp(fact, 'g'))].filter(
              ([found]) => !isImpact || !found.startsWith(', ') || found === stated,
            ).length,
        );
        const inRow = Math.min(counts[0] ?? 0, 1);
        const inStatusBar = Math.min(counts[1] ?? 0, 1);
        assert.deepEqual(
          counts,
          [inRow, inStatusBar, 1, 1 + inStatusBar + inRow],
          `${fact} ${counts} times in:\n${window}`,
        );
      }
      return true;
    };
    await waitUntil('one statement in each place', count, waitMs);
  };

  // This test must run first, because a recently reported alarm triggers no second notification.
  it('shows a critical alarm as an error whose button opens the alarm', async () => {
    const paused = withSubject('db-01 (VM 1010)', guestAlarmMessages.ioError());
    const isReported = async (): Promise<boolean> =>
      (await workbench.notifications()).some((text) => paused.test(text));
    setDatabaseStatus('io-error')(simulator, workbench);
    try {
      await waitUntil('the notification', isReported, waitMs);
      // On a slow machine, another notification may have the same link.
      const toast = workbench.page.locator('.notifications-toasts .notification-list-item', {
        hasText: paused,
      });
      await toast.locator('a', { hasText: alarmMessages.openGuest() }).waitFor();
      await toast.locator('.codicon-error').waitFor();
      await workbench.saveForReview('notice');
      await toast.locator('a', { hasText: notificationMessages.showAlarms() }).click();
      await (await workbench.webviewFrame(alarmViewMessages.title())).locator('.row-details').waitFor();
      await waitUntil('the toast to be hidden', async () => !(await isReported()), waitMs);
    } finally {
      setDatabaseStatus('running')(simulator, workbench);
    }
  });

  it('opens the manual of the installed package', async () => {
    await workbench.runCommand('Proxbox: Open Manual');
    const isShown = async (): Promise<boolean> => {
      const links = workbench.page.frames().map((frame) =>
        frame
          .locator('a[href$="guide/recovery.md"]')
          .count()
          .catch(() => 0),
      );
      return (await Promise.all(links)).some(Boolean);
    };
    await waitUntil('the preview', isShown, waitMs);
    await workbench.saveForReview('manual');
    await workbench.runCommand('View: Close Editor');
  });

  it('shows an ignored HA rule on the HA tab, and predicts that a pinned guest will stay down', async () => {
    await workbench.tree('Clusters').chooseInContextMenu('prod', 'Open HA Status');
    const cluster = await workbench.webviewFrame(clusterPageMessages.tab({ cluster: 'prod' }));
    await waitForText(cluster, messagePattern(placementStateMessages.ignored));
    await workbench.runCommand('Proxbox: What If…');
    await workbench.choose(/px-05/, 'px-05');
    const subtitle = predictionPageMessages.failureSubtitle({ nodes: 'px-05', count: 1, cluster: 'prod' });
    await waitForText(
      await workbench.webviewFrame(`${predictionPageMessages.whatIfTitle()}: ${subtitle}`),
      messagePattern(predictionMessages.ruleAllowsOnly, { rule: 'gpu', nodes: 'px-05' }),
    );
    await workbench.runCommand('View: Close All Editors');
  });

  for (const { title, begin, status, facts, brief, explanation, end } of incidents) {
    it(`shows the condition and impact without a click when ${title}`, async () => {
      const tree = workbench.tree('Clusters');
      await begin(simulator, workbench);
      try {
        await waitForPlace('the status bar', () => visibleStatusText(workbench), status);
        const name = title.replaceAll(/\W+/g, '-');
        await workbench.saveForReview(`incident-${name}`);
        const tab = clusterPageMessages.tab({ cluster: 'prod' });
        await tree.open('prod', tab);
        const page = await workbench.webviewFrame(tab);
        await page.locator('.map-node').first().waitFor();
        await assertShownOnce(page, facts);
        await workbench.saveForReview(`page-${name}`);
        await page.locator('.banner.one-line a').first().click();
        const alarms = await workbench.webviewFrame(alarmViewMessages.title());
        const table = async () => (await alarms.locator('#alarms').innerText()).replaceAll(/\s+/g, ' ');
        await waitForPlace('the alarm table', table, explanation);
        await waitUntil(
          "the cluster's row to show the condition of the alarm",
          async () => {
            const summary = await alarms.locator('#alarms tbody .wide').first().innerText();
            const [condition = summary] = summary.split(',');
            const { description, ariaLabel } = await tree.waitForRow('prod');
            // A condition that is too long for the row is left to the tooltip and screen readers.
            return (
              ariaLabel.includes(condition) &&
              (description.includes(condition) || brief?.test(description) === true)
            );
          },
          waitMs,
        );
      } finally {
        await workbench.runCommand('View: Close All Editors');
        await end(simulator, workbench);
      }
      await waitUntil(
        'the alarm to end',
        async () => !status.test(await visibleStatusText(workbench)),
        waitMs,
      );
    });
  }
});
