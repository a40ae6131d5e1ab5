import assert from 'node:assert/strict';
import { connectionSetupMessages } from '../../../src/extension/connections/connectionSetupMessages.ts';
import { tlsPromptMessages } from '../../../src/extension/connections/tlsPromptMessages.ts';
import type { Simulator } from '../../../src/simulator/simulator.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import type { Workbench } from './workbench.ts';

/** Adds a simulated cluster through the connection wizard and waits for its row. */
export async function connectNodes(
  workbench: Workbench,
  simulator: Simulator,
  name: string,
  { connectionName = 'Own', row = name } = {},
): Promise<void> {
  const cluster = simulator.clusters.find((each) => each.name === name);
  assert.ok(cluster);
  const { page } = workbench;
  const trust = async (what: string): Promise<void> => {
    const dialog = page.locator('.monaco-dialog-box');
    await dialog.waitFor();
    await dialog.getByText(what, { exact: true }).click();
  };
  await workbench.runCommand('Proxbox: Add Connection…');
  await workbench.choose(messagePattern(connectionSetupMessages.kindProxmox));
  await workbench.fillInputBox(
    messagePattern(connectionSetupMessages.nodesPrompt),
    new URL(cluster.url).host,
  );
  // A full token is accepted without Enter.
  const token = workbench.quickInput().filter({ hasText: connectionSetupMessages.tokenIdPrompt() });
  await token.locator('input').first().fill(cluster.token);
  await workbench.choose(messagePattern(tlsPromptMessages.trustCertificateItem));
  await trust(tlsPromptMessages.trustCertificateButton());
  // A standalone node is named after its host, such as "edge-01".
  await workbench.choose(
    messagePattern(tlsPromptMessages.trustCaItem, { cluster: new RegExp(`${name}\\S*`) }),
  );
  await trust(tlsPromptMessages.trustCaButton());
  await workbench.fillInputBox(messagePattern(connectionSetupMessages.namePrompt), connectionName);
  await workbench.tree('Clusters').waitForRow(row);
}
