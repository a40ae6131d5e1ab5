import * as vscode from 'vscode';
import { type Disposable, toDisposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { redactText } from '../../base/redact.ts';
import type { operationLabels } from '../../domain/text/operationLabels.ts';
import { showError } from '../dialogs.ts';
import { extensionMessages } from '../extensionMessages.ts';

/** The extension's command IDs, and helpers to register commands and read their arguments. */

/**
 * Every command in package.json; a unit test checks that they match. The `deletion` commands apply to all approval
 * requests, the `off` commands explain why an action is unavailable, and the `Ticked` commands are menu items with a
 * check mark.
 */
export type CommandId =
  | 'proxbox.showOverview'
  | 'proxbox.showAlarms'
  | 'proxbox.connection.add'
  | 'proxbox.connection.edit'
  | 'proxbox.connection.remove'
  | 'proxbox.connection.test'
  | 'proxbox.connection.updateKey'
  | 'proxbox.connection.reviewCertificate'
  | 'proxbox.connection.select'
  | 'proxbox.view.search'
  | 'proxbox.view.refresh'
  | 'proxbox.view.filter'
  | 'proxbox.view.editFilter'
  | 'proxbox.view.clearFilter'
  | 'proxbox.view.showProblemsOnly'
  | 'proxbox.view.groupBy'
  | 'proxbox.view.groupByAutomatic'
  | 'proxbox.view.groupByAutomaticTicked'
  | 'proxbox.view.groupByNode'
  | 'proxbox.view.groupByNodeTicked'
  | 'proxbox.view.groupByState'
  | 'proxbox.view.groupByStateTicked'
  | 'proxbox.view.groupByPool'
  | 'proxbox.view.groupByPoolTicked'
  | 'proxbox.view.groupByNone'
  | 'proxbox.view.groupByNoneTicked'
  | 'proxbox.view.sortByName'
  | 'proxbox.view.sortBySeverity'
  | 'proxbox.view.openLog'
  | 'proxbox.cluster.open'
  | 'proxbox.cluster.openHaStatus'
  | 'proxbox.cluster.copySummary'
  | 'proxbox.cluster.whatIf'
  | 'proxbox.openNode'
  | 'proxbox.node.maintenanceReadiness'
  | 'proxbox.node.drain'
  | 'proxbox.node.returnGuests'
  | 'proxbox.node.enterMaintenance'
  | 'proxbox.node.leaveMaintenance'
  | 'proxbox.cluster.timeline'
  | 'proxbox.cluster.exportTimeline'
  | 'proxbox.showUpdates'
  | 'proxbox.rollingUpdate.start'
  | 'proxbox.rollingUpdate.open'
  | 'proxbox.cluster.capacity'
  | 'proxbox.cluster.failedTasks'
  | 'proxbox.guest.open'
  | 'proxbox.guest.explainPlacement'
  | 'proxbox.showGuests'
  | 'proxbox.guests.export'
  | 'proxbox.row.openConsole'
  | 'proxbox.row.openInProxmox'
  | 'proxbox.row.openInNetBox'
  | 'proxbox.row.revealNode'
  | 'proxbox.row.revealInTree'
  | 'proxbox.row.copyId'
  | 'proxbox.row.copyName'
  | 'proxbox.row.copyMarkdown'
  | 'proxbox.row.copyJson'
  | 'proxbox.quorum.acknowledge'
  | 'proxbox.alarm.acknowledge'
  | 'proxbox.alarm.silence'
  | 'proxbox.alarm.manageSilences'
  | 'proxbox.alarm.markIntentionallyOff'
  | 'proxbox.alarm.unmarkIntentionallyOff'
  | 'proxbox.intent.newDocument'
  | 'proxbox.intent.plan'
  | 'proxbox.intent.planAgain'
  | 'proxbox.intent.showPlan'
  | 'proxbox.intent.apply'
  | 'proxbox.intent.openRun'
  | 'proxbox.intent.cancelRest'
  | 'proxbox.run.pause'
  | 'proxbox.run.resume'
  | 'proxbox.run.cancel'
  | 'proxbox.intent.openTaskLog'
  | 'proxbox.intent.turnOnWrites'
  | 'proxbox.intent.turnOffWrites'
  | 'proxbox.intent.changeRules'
  | 'proxbox.cluster.setProtection'
  | 'proxbox.deletion.open'
  | 'proxbox.deletion.compare'
  | 'proxbox.deletion.approve'
  | 'proxbox.deletion.reject'
  | 'proxbox.deletion.execute'
  | 'proxbox.deletion.refresh'
  | 'proxbox.guest.rollBack'
  | 'proxbox.guest.compareSnapshots'
  | 'proxbox.guest.createVm'
  | 'proxbox.guest.createContainer'
  | 'proxbox.guest.editTags'
  | 'proxbox.guest.editNotes'
  | 'proxbox.guest.rename'
  | 'proxbox.guest.editStartAtBoot'
  | 'proxbox.guest.editCpu'
  | 'proxbox.guest.editMemory'
  | 'proxbox.guest.resizeDisk'
  | 'proxbox.guest.change'
  | 'proxbox.guest.unlock'
  | 'proxbox.ha.recover'
  | 'proxbox.off.noQuorum'
  | 'proxbox.off.nodeLost'
  | 'proxbox.off.notPermitted'
  | 'proxbox.netbox.connect'
  | 'proxbox.netbox.disconnect'
  | 'proxbox.netbox.open'
  | 'proxbox.netbox.compare'
  | 'proxbox.netbox.update'
  | 'proxbox.netbox.adopt'
  | 'proxbox.netbox.sweep'
  | 'proxbox.audit.open'
  | 'proxbox.audit.verify'
  | 'proxbox.audit.export'
  | 'proxbox.demo.start'
  | 'proxbox.demo.remove'
  | 'proxbox.demo.stageFailure'
  | 'proxbox.demo.pullPlug'
  | 'proxbox.demo.restorePower'
  | 'proxbox.demo.changeNode'
  | 'proxbox.demo.changeCluster'
  | 'proxbox.demo.runScenario'
  | 'proxbox.demo.switchIdentity'
  | (typeof operationLabels)[keyof typeof operationLabels]['command'];

export type CommandHandler = (argument: unknown, selection: unknown) => Promise<void> | void;

/** An error whose message can be shown to the user as is: it says what failed, why, and what to do. */
export class UserFacingError extends Error {}

/**
 * Registers a command, and shows any error that it throws with a link to the log. Arguments can come from menus,
 * links and other extensions, so handlers receive them as `unknown` and must validate them.
 */
export function registerCommand(id: string, logger: Logger, handler: CommandHandler): Disposable {
  const registration = vscode.commands.registerCommand(id, async (argument: unknown, selection: unknown) => {
    try {
      await handler(argument, selection);
    } catch (error) {
      const message = redactText(
        error instanceof Error ? error.message : extensionMessages.unexpectedError(),
      );
      logger.error(`${id} failed`, { message, stack: error instanceof Error ? error.stack : undefined });
      const choice = await showError(message, extensionMessages.openLog());
      if (choice !== undefined) await vscode.commands.executeCommand('proxbox.view.openLog');
    }
  });
  return toDisposable(() => registration.dispose());
}

/**
 * Returns the ID of the row that a command was invoked on. The argument is a tree element, or an ID from a link or
 * page.
 */
export function rowIdOf(argument: unknown): string | null {
  if (typeof argument === 'string') return argument;
  if (typeof argument !== 'object' || argument === null) return null;
  if ('id' in argument && typeof argument.id === 'string') return argument.id;
  // A page's context menu passes the attributes of the element under the pointer.
  if ('rowId' in argument && typeof argument.rowId === 'string') return argument.rowId;
  return null;
}

/** Returns the IDs of all selected rows, or of the row that the command was invoked on. */
export function rowIdsOf(argument: unknown, selection: unknown): string[] {
  const ids = (Array.isArray(selection) ? selection : [argument]).map(rowIdOf);
  return ids.filter((id): id is string => id !== null);
}
