import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import type { PageInput } from '../../contract/page.ts';
import type { PageAction } from '../../contract/pageElements.ts';
import { toTaskReference } from '../../domain/model/taskReference.ts';
import { operationLabels } from '../../domain/text/operationLabels.ts';
import { guestEdits } from '../../ui/drafts/editActions.ts';
import { tlsPromptMessages } from '../connections/tlsPromptMessages.ts';
import { prepareDisableHttps, withoutVerification } from '../connections/tlsSettings.ts';
import { showError, showModal } from '../dialogs.ts';
import type { Services } from '../services.ts';

/**
 * Runs an action that a page requested. Apart from their own inputs, pages can trigger only these actions. None of
 * them changes Proxmox without confirmation.
 */
export async function runPageAction(
  services: Services,
  action: Exclude<PageAction, PageInput>,
): Promise<void> {
  const run = vscode.commands.executeCommand;
  switch (action.kind) {
    case 'open':
      if (action.id.startsWith('guest:')) await run('proxbox.guest.open', action.id, action.tab);
      else if (action.id.startsWith('node:')) await run('proxbox.openNode', action.id, action.tab);
      else if (action.id.startsWith('storage:')) await run('proxbox.cluster.capacity', action.id);
      else await run('proxbox.cluster.open', action.id, action.tab);
      return;
    case 'taskLog':
      await openTaskLog(action);
      return;
    case 'operate':
      await run(operationLabels[action.operation].command, action.ids[0], action.ids);
      return;
    case 'editGuest':
      await run(guestEdits[action.setting].command, { id: action.ids[0], disk: action.disk }, action.ids);
      return;
    case 'recover':
      await run('proxbox.ha.recover', action.ids[0], action.ids);
      return;
    case 'copy':
      await vscode.env.clipboard.writeText(action.text);
      return;
    case 'connection':
      await runConnectionAction(services, action);
      return;
    default:
      await run(commands[action.kind], ...('id' in action ? [action.id] : []));
  }
}

/** The command for each remaining kind of action. It receives the action's `id`, if there is one. */
const commands = {
  reveal: 'proxbox.row.revealInTree',
  timeline: 'proxbox.cluster.timeline',
  alarms: 'proxbox.showAlarms',
  whatIf: 'proxbox.cluster.whatIf',
  rollingUpdate: 'proxbox.rollingUpdate.open',
  openInProxmox: 'proxbox.row.openInProxmox',
  openInNetBox: 'proxbox.row.openInNetBox',
  drain: 'proxbox.node.drain',
  refresh: 'proxbox.view.refresh',
  openLog: 'proxbox.view.openLog',
  removeDemo: 'proxbox.demo.remove',
  acknowledge: 'proxbox.alarm.acknowledge',
  turnOnWrites: 'proxbox.intent.turnOnWrites',
  manageTrust: 'workbench.trust.manage',
} as const satisfies Partial<Record<PageAction['kind'], string>>;

async function openTaskLog({ id, upid }: Extract<PageAction, { kind: 'taskLog' }>): Promise<void> {
  const taskReference = toTaskReference(id, upid);
  if (taskReference !== null)
    await vscode.commands.executeCommand('proxbox.intent.openTaskLog', taskReference);
}

async function runConnectionAction(
  services: Services,
  { connectionId, command, endpoint }: Extract<PageAction, { kind: 'connection' }>,
): Promise<void> {
  const setting = services.registry.find(connectionId);
  if (setting === undefined) return;
  switch (command) {
    case 'test':
    case 'edit':
    case 'updateKey':
      await vscode.commands.executeCommand(`proxbox.connection.${command}`, connectionId);
      return;
    case 'reviewCertificate':
      await vscode.commands.executeCommand('proxbox.connection.reviewCertificate', {
        id: connectionId,
        endpoint,
      });
      return;
    case 'enableHttps':
      if (setting.kind === 'aggregator') await services.registry.save({ ...setting, useHttps: true });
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
        await services.registry.save(httpsChange.updatedSetting);
      return;
    }
    case 'disableVerify': {
      const disableButton = tlsPromptMessages.disableVerifyButton();
      const unverified = withoutVerification(setting, endpoint ?? null);
      if (unverified === null) {
        await showError(tlsPromptMessages.ambiguousNode({ name: plainText(setting.name, 60) }));
        return;
      }
      const answer = await showModal(
        endpoint === undefined
          ? tlsPromptMessages.disableVerifyQuestion({ name: setting.name })
          : tlsPromptMessages.disableVerifyEndpointQuestion({ name: setting.name, endpoint }),
        tlsPromptMessages.unverifiedWarning(),
        disableButton,
      );
      if (answer === disableButton) await services.registry.save(unverified);
    }
  }
}
