import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { consoleTabMessages } from '../../consoles/consoleTabMessages.ts';
import { isDemoConnection } from '../../demo/demoTour.ts';
import { failureText } from '../../forms/formPlanner.ts';
import type { SshClient } from '../../host/host.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { formatDestination, type SshDestination, sshArguments } from '../../ssh/sshDestination.ts';
import { sshMessages as messages } from '../../ssh/sshMessages.ts';
import { guestIdFor } from '../chooseGuests.ts';
import { knownRecordId } from '../commandArguments.ts';
import { argumentOrCurrent } from '../commandContext.ts';
import type { Flow, FlowContext } from '../flowContext.ts';
import { pickBySearch } from '../pickers.ts';
import { chooseDestination, type SshSubject } from './chooseDestination.ts';

/** The commands that lead into a guest or node with the user's own SSH client. They need no write access. */

/** Opens a terminal that runs `ssh`. */
export const openSshSession = onSubject(openTerminal);

/** Opens a Remote-SSH window, with the same destination as the terminal. */
export const openRemoteWindow = onSubject((context, subject) =>
  connect(context, subject, (ssh, destination) => ssh.openWindow(destination)),
);

/** Copies the `ssh` command. */
export const copySshCommand = onSubject((context, subject) => connect(context, subject, null));

/** Replaces the remembered host and user. */
export const changeSshDestination = onSubject(async (context, subject) => {
  const chosen = await chooseDestination(context, subject, { shouldAsk: true });
  if (chosen !== null)
    void context.host.notify(
      'info',
      messages.saved({ name: subject.name, destination: formatDestination(chosen) }),
    );
});

function onSubject(run: (context: FlowContext, subject: SshSubject) => Promise<void>): Flow {
  return async (context, argument) => {
    const { model } = context;
    const row = knownRecordId(model, argumentOrCurrent(context, argument)) ?? '';
    const id =
      (model.node(row) === undefined ? guestIdFor(context, row) : row) ??
      (await pickBySearch(context, 'is:console', messages.selectSubject()))?.id;
    if (id === undefined) return;
    const guest = model.guest(id);
    const name = nameText((guest ?? model.node(id))?.name ?? id.slice(id.lastIndexOf('/') + 1));
    if (guest?.template) throw new UserFacingError(messages.template({ name }));
    await run(context, { id, name });
  };
}

/** Without `open`, or on a host without an SSH client, the command is copied. */
async function connect(
  context: FlowContext,
  subject: SshSubject,
  open: ((ssh: SshClient, destination: SshDestination) => Promise<void>) | null,
): Promise<void> {
  const { host, model } = context;
  const { id, name } = subject;
  const isStopped =
    model.guest(id)?.status === 'stopped' && model.staleReason(model.clusterIdOf(id) ?? '') === null;
  if (open !== null && isStopped) {
    if (await host.notify('warning', messages.stopped({ name }), { start: consoleTabMessages.startButton() }))
      await host.runCommand('proxbox.guest.start', id);
    return;
  }
  // The demo may be removed while the prompt is open.
  const isMadeUp = isSimulated(model, id);
  const destination = await chooseDestination(context, subject);
  if (destination === null) return;
  const command = ['ssh', ...sshArguments(destination)].join(' ');
  if (isMadeUp) void host.notify('info', messages.simulated({ name, command }));
  else if (open !== null && host.ssh !== undefined) await open(host.ssh, destination);
  else {
    await host.copy(command);
    void host.notify('info', messages.copied({ command }));
  }
}

/** A simulator outside the demo is recognized by its nodes' loopback addresses, with which Proxmox does not start. */
function isSimulated(model: FleetModel, id: string): boolean {
  const entry = model.entryOf(id);
  if (entry === undefined || isDemoConnection(model, entry.connection)) return true;
  const addresses = [...model.index(entry.id).ids.node].flatMap((node) => model.node(node)?.ip ?? []);
  return addresses.length > 0 && addresses.every((ip) => ip.startsWith('127.'));
}

function openTerminal(context: FlowContext, subject: SshSubject): Promise<void> {
  return connect(context, subject, (ssh, destination) =>
    ssh.openTerminal({ id: subject.id, name: messages.title({ name: subject.name }) }, destination, () => {
      reportFailure(context, subject, ssh, destination).catch((error: unknown) =>
        context.host.notify('error', failureText(error)),
      );
    }),
  );
}

/** The editor closes the terminal when `ssh` exits, so the user cannot read the reason there. */
async function reportFailure(
  context: FlowContext,
  subject: SshSubject,
  ssh: SshClient,
  failed: SshDestination,
): Promise<void> {
  const { host } = context;
  const destination = formatDestination(failed);
  const choice = await host.notify('warning', messages.failed({ destination }), {
    diagnose: messages.diagnose(),
    change: messages.changeDestination(),
  });
  if (choice === 'change' && (await chooseDestination(context, subject, { shouldAsk: true })) !== null)
    await openTerminal(context, subject);
  if (choice !== 'diagnose') return;
  const output = await host.progress(messages.diagnosing({ destination }), () => ssh.test(failed));
  await host.showText({
    kind: 'text',
    name: messages.title({ name: subject.name }),
    content: messages.diagnosis({ destination, output }),
  });
}
