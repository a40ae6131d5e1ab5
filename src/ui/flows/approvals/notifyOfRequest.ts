import type { Notification } from '../../../domain/notifications/notificationTypes.ts';
import type { FlowContext } from '../flowContext.ts';

/** Shows a notification about an approval request, with the button that opens the request. */
export async function notifyOfRequest(
  { host }: FlowContext,
  { severity, text, buttons }: Notification,
): Promise<void> {
  const [button] = buttons;
  const choice = await host.notify(
    severity === undefined ? 'info' : 'warning',
    text,
    button && { open: button.label },
  );
  if (button !== undefined && choice !== undefined) await host.runCommand(button.command, button.argument);
}
