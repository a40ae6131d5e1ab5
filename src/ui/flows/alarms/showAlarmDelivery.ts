import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import { notificationRoutes } from '../../../contract/alarms/notificationRoutes.ts';
import { toSharedAlarm } from '../../../domain/alarms/suppression/sharedAcknowledgements.ts';
import { deliveryLines } from '../../../domain/notifications/deliveryText.ts';
import { deliveryTextMessages as messages } from '../../../domain/notifications/deliveryTextMessages.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { silenceUiMessages } from '../../silences/silenceUiMessages.ts';
import type { FlowContext } from '../flowContext.ts';

/** Shows which channels got an alarm, and why the others did not. */
export async function showAlarmDelivery(context: FlowContext, alarmId: string): Promise<void> {
  const { model, host } = context;
  const alarm = model.alarms.all().find(({ id }) => id === alarmId);
  if (alarm === undefined) return void host.notify('info', messages.notCurrent());
  const name = model.connection(alarm.connectionId)?.name ?? '';
  const server = context.server(alarm.connectionId);
  if (server === undefined)
    throw new UserFacingError(silenceUiMessages.notConnected({ connection: nameText(name) }));
  const query = { alarm: toSharedAlarm(alarm).alarm };
  for (;;) {
    const reply = await server.intent.call(notificationRoutes.delivery, { query }).catch((error: unknown) => {
      if (isUnsupportedRoute(error)) return null;
      throw new UserFacingError(formatIntentError(error, name));
    });
    if (reply === null) return void host.notify('info', messages.unsupported({ server: nameText(name) }));
    if (reply.alarm === null) return void host.notify('info', messages.notCurrent());
    const detail = deliveryLines(reply.channels).join('\n\n');
    const button = await host.ask(messages.title({ summary: reply.alarm.summary }), detail, {
      again: messages.checkAgain(),
    });
    if (button === undefined) return;
  }
}
