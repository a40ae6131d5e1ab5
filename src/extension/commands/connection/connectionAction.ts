import * as vscode from 'vscode';
import { plainText } from '../../../base/text.ts';
import type { PageAction } from '../../../contract/pages/pageElements.ts';
import { tlsPromptMessages } from '../../connections/tlsPromptMessages.ts';
import { prepareDisableHttps, withoutVerification } from '../../connections/tlsSettings.ts';
import { confirmUnverified } from '../../connections/trustCertificate.ts';
import { showError, showModal } from '../../dialogs.ts';
import type { Services } from '../../services.ts';
import { reconnectCluster } from './reconnectCluster.ts';

/** Runs the remedy that a page offers for a failed connection. */
export async function runConnectionAction(
  services: Services,
  { connectionId, command, endpoint, cluster = '' }: Extract<PageAction, { kind: 'connection' }>,
): Promise<void> {
  const setting = services.registry.find(connectionId);
  if (setting === undefined) return;
  switch (command) {
    case 'test':
    case 'edit':
    case 'updateKey':
    case 'reviewSettings':
      await vscode.commands.executeCommand(`proxbox.connection.${command}`, connectionId);
      return;
    case 'reviewCertificate':
      await vscode.commands.executeCommand('proxbox.connection.reviewCertificate', {
        id: connectionId,
        endpoint,
      });
      return;
    case 'reconnect':
      if (setting.kind === 'proxmox') await reconnectCluster(services, setting, cluster);
      return;
    case 'enableHttps':
      if (setting.kind === 'aggregator')
        await services.registry.update(setting, { ...setting, useHttps: true });
      return;
    case 'disableHttps': {
      const httpsChange = prepareDisableHttps(setting);
      if (httpsChange === null) return;
      if (httpsChange.state === 'refused') {
        await showError(httpsChange.reason);
        return;
      }
      const disableButton = tlsPromptMessages.disableHttpsButton();
      if ((await showModal(httpsChange.question, httpsChange.detail, disableButton)) === disableButton)
        await services.registry.update(setting, httpsChange.updatedSetting);
      return;
    }
    case 'disableVerify': {
      const unverified = withoutVerification(setting, endpoint ?? null);
      if (unverified === null) {
        await showError(tlsPromptMessages.ambiguousNode({ name: plainText(setting.name, 60) }));
        return;
      }
      const isConfirmed = await confirmUnverified(
        endpoint === undefined
          ? tlsPromptMessages.disableVerifyQuestion({ name: setting.name })
          : tlsPromptMessages.disableVerifyEndpointQuestion({ name: setting.name, endpoint }),
        tlsPromptMessages.disableVerifyButton(),
      );
      if (isConfirmed) await services.registry.update(setting, unverified);
    }
  }
}
