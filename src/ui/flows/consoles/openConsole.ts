import { ServerRejectionError } from '../../../client/apiCaller.ts';
import { type ConsoleDisplay, consoleDisplays } from '../../../contract/operate/consoles.ts';
import { isNodeOffline } from '../../../domain/states/nodeStates.ts';
import { rightsMessages } from '../../access/rightsMessages.ts';
import { formatIntentError, isWritesDisabledCode } from '../../changes/intentErrors.ts';
import type { ConsoleOpener, TerminalOptions } from '../../consoles/consoleOpener.ts';
import { consoleTabMessages } from '../../consoles/consoleTabMessages.ts';
import { type ConsoleTarget, consoleRejection, consoleTarget } from '../../consoles/consoleTarget.ts';
import { hostMessages } from '../../host/hostMessages.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { availabilityMessages } from '../../operations/availabilityMessages.ts';
import type { OperationRejection } from '../../operations/operationChecks.ts';
import { obtainAccess } from '../access/obtainAccess.ts';
import { argumentText, knownRecordId } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { offerWriteAccess } from '../offerWriteAccess.ts';

/** The command that opens the terminal of a guest or node, or the screen of a VM. */

const proxmoxRefusals = ['token_not_allowed', 'console_failed', 'proxmox_permission_missing'];

/**
 * Opens the console of a guest or node, as a terminal or as a page with the VM's screen.
 *
 * @param display the kind of console. If omitted, the aggregator chooses.
 */
export async function openConsole(
  context: FlowContext,
  recordId: string,
  display?: ConsoleDisplay,
  terminalOptions: TerminalOptions = {},
): Promise<void> {
  const { poller } = context;
  const target = consoleTarget(context.model, recordId);
  if (target === null) throw new UserFacingError(consoleTabMessages.targetNotFound());
  const rejection = consoleRejection(context.model, target, poller.snapshot(target.connectionId));
  // A fixable problem may have been fixed since the last poll, so let the aggregator decide in that case.
  if (rejection !== null && rejection.remedy === null)
    throw new UserFacingError(consoleTabMessages.unavailable({ name: target.title, reason: rejection.text }));
  const entry = context.model.entryOf(target.id);
  const mayLackRights =
    entry &&
    (entry.record.missingPrivileges.length > 0 || (rejection !== null && rejection.remedy !== 'start'));
  // A node's shell needs another privilege, which the aggregator reports by itself.
  const isChecked = mayLackRights && (target.id.startsWith('guest:') || rejection !== null);
  if (isChecked && (await obtainAccess(context, entry, 'consoles', rightsMessages.consoleAction())) === false)
    return;
  const opener = createOpener(context, target, display);
  try {
    const session = await context.host.progress(consoleTabMessages.openingNamed({ name: target.title }), () =>
      opener.open(),
    );
    context.host.showConsole(opener, session, terminalOptions);
  } catch (error) {
    const reason = error instanceof ServerRejectionError ? error.reason : null;
    const message = formatIntentError(error, target.connectionName);
    if (isWritesDisabledCode(reason)) {
      if (await offerWriteAccess(context, target.connectionId, target.cluster, message))
        await openConsole(context, recordId, display, terminalOptions);
      return;
    }
    if (proxmoxRefusals.includes(reason ?? '')) return offerOtherShell(context, target.id, message);
    if (reason !== 'guest_stopped') throw new UserFacingError(message);
    if (await context.host.notify('warning', message, { start: consoleTabMessages.startButton() }))
      await context.host.runCommand('proxbox.guest.start', target.id);
  }
}

/** Opens the console of the row that the command was invoked on, or prompts for a guest or node. */
export async function chooseConsole(context: FlowContext, argument: unknown): Promise<void> {
  const id =
    knownRecordId(context.model, argument) ??
    (
      await context.host.search({
        queryPrefix: 'is:console',
        placeHolder: consoleTabMessages.selectTarget(),
        rejectionFor: (candidate) => pickerRejectionOf(context, candidate),
      })
    )?.id;
  const display = consoleDisplays.find((candidate) => candidate === argumentText(argument, 'display'));
  if (id !== undefined) await openConsole(context, id, display);
}

/** Older versions of Proxmox open no terminal for a token, so the error offers the other ways. */
async function offerOtherShell({ host }: FlowContext, id: string, message: string): Promise<void> {
  const choice = await host.notify('error', message, {
    ssh: consoleTabMessages.useSsh(),
    proxmox: consoleTabMessages.openInProxmox(),
  });
  if (choice === 'ssh') await host.runCommand('proxbox.row.openSsh', id);
  if (choice === 'proxmox') await host.runCommand('proxbox.row.openInProxmox', { id, page: 'console' });
}

function createOpener(
  context: FlowContext,
  target: ConsoleTarget,
  requested: ConsoleDisplay | undefined,
): ConsoleOpener {
  let display = requested;
  return {
    target,
    async open() {
      const active = context.server(target.connectionId);
      if (active === undefined)
        throw new UserFacingError(hostMessages.connectionDisabled({ name: target.connectionName }));
      const opened = await active.consoles.open({
        ...target.request,
        ...(display === undefined ? {} : { display }),
      });
      // A reopened console must be of the same kind, because it reuses the tab.
      if (opened.display !== 'unknown') display = opened.display;
      return opened;
    },
    formatError: (error) =>
      error instanceof UserFacingError ? error.message : formatIntentError(error, target.connectionName),
  };
}

function pickerRejectionOf({ model }: FlowContext, id: string): OperationRejection | null {
  const node = model.node(id);
  if (node !== undefined)
    return isNodeOffline(node) === true
      ? { reason: 'nodeLost', text: availabilityMessages.nodeOffline(), remedy: null }
      : null;
  const target = consoleTarget(model, id);
  // Permissions are left to the command, because they would hide the guest's state.
  const problem = target && consoleRejection(model, target, undefined);
  return problem && { reason: 'notApplicable', text: problem.text, remedy: problem.remedy && 'recheck' };
}
