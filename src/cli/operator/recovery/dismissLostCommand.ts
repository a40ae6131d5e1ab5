import { formatNameList } from '../../../base/format.ts';
import { alarmGuestLabel } from '../../../contract/guestName.ts';
import { recoveryRoutes } from '../../../contract/operate/recoveryRoutes.ts';
import { lostGuestMessages as messages } from '../../../domain/alarms/rules/lostGuestMessages.ts';
import { CommandError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { readCurrentAlarms } from '../alarms/alarmCommands.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { defineCommand, parseId, withYes } from '../common/operatorCommand.ts';
import { printResult } from '../common/output.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { recoveryCliMessages } from './recoveryCliMessages.ts';

/** Marks lost guests as not needed, which ends their alarm. */
export const dismissLostCommand = defineCommand(
  (command) =>
    withYes(command)
      .argument('[VMID...]', recoveryCliMessages.dismissArgument())
      .option('--cluster <KEY>', recoveryCliMessages.sourceOption()),
  async (server, words, options) => {
    const cluster = await clusterOfNodes(server, [], options.cluster);
    const named = words.map(parseId);
    const lost = (await readCurrentAlarms(server, cluster)).find(({ kind }) => kind === 'guestsLost')?.guests;
    if (lost === undefined) throw new CommandError(messages.noneLost({ cluster }));
    const unknown = named.find((vmid) => !lost.some((guest) => guest.vmid === vmid));
    if (unknown !== undefined) throw new CommandError(messages.notLost({ vmid: unknown }));
    const guests = lost.filter(({ vmid }) => named.length === 0 || named.includes(vmid));
    const effect = messages.dismissEffect({ guests: formatNameList(guests.map(alarmGuestLabel), 20) });
    await confirmOnCluster(server, cluster, messages.dismiss(), [effect], options);
    const body = { vmids: guests.map(({ vmid }) => vmid) };
    const result = await server.call(recoveryRoutes.dismissLost, { params: { cluster }, body });
    printResult(options, result, () => [messages.dismissed({ count: result.vmids.length })]);
    return exitCodes.ok;
  },
);
