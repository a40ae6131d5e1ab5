import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import { notificationRoutes } from '../../../contract/alarms/notificationRoutes.ts';
import { deliveryLines } from '../../../domain/notifications/deliveryText.ts';
import { deliveryTextMessages } from '../../../domain/notifications/deliveryTextMessages.ts';
import { CommandError } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { readWithAdvisories, shortAlarmId } from './alarmCommands.ts';

/** Prints which channels got an alarm, and why the others did not. */
export const notificationsCommand = defineCommand(
  (command) => withCluster(command).argument('<ALARM...>', messages.alarmArgument()),
  async (server, words, options) => {
    // An ID contains spaces, and is often pasted without quotes.
    const id = words.join(' ');
    const listed = (await readWithAdvisories(server, options.cluster)).find(
      (alarm) => shortAlarmId(alarm.id) === id,
    );
    const reply = await server
      .call(notificationRoutes.delivery, { query: { alarm: listed?.id ?? id } })
      .catch((error: unknown) => {
        if (!isUnsupportedRoute(error)) throw error;
        throw new CommandError(deliveryTextMessages.unsupported({ server: server.origin }));
      });
    if (reply.alarm === null) throw new CommandError(messages.alarmNotFound({ id }));
    printResult(options, reply, () => deliveryLines(reply.channels));
    return exitCodes.ok;
  },
);
