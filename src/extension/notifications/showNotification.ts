import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import { formatTime } from '../../base/formatTime.ts';
import type { Logger } from '../../base/logger.ts';
import { NotificationQueue } from '../../domain/notifications/notificationQueue.ts';
import type { Notification } from '../../domain/notifications/notificationTypes.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { hideStickyToast, showError, showInfo, showWarning } from '../dialogs.ts';
import { lowestSeverity } from '../settings/strictestSetting.ts';
import { getOwnAndMerged } from '../settings/userSettings.ts';
import type { PopUpClaims } from '../sharing/popUpClaims.ts';

/** The critical notifications that the user has not closed. VS Code keeps their pop-ups on the screen. */
const openCritical = new Set<Notification>();

const severitySetting = 'notifications.minSeverity';

/** Creates the queue of the notifications that the user did not ask for. */
export function createNotificationQueue(popUps: PopUpClaims, logger: Logger): NotificationQueue {
  return new NotificationQueue({
    clock: systemClock,
    minSeverity: () => lowestSeverity(getOwnAndMerged(severitySetting)),
    claim: ({ eventId }) => popUps.claim(eventId),
    show: (notification) => showNotification(logger, notification),
  });
}

/**
 * Shows a notification with the icon of its severity. VS Code cannot withdraw or update it, so the text starts with its
 * time. Never rejects.
 */
async function showNotification(logger: Logger, notification: Notification): Promise<void> {
  const { transition, severity, text, buttons } = notification;
  logger.info('Notification', { transition, text });
  const show = { critical: showError, warning: showWarning, info: showInfo }[severity ?? 'info'];
  if (severity === 'critical') openCritical.add(notification);
  try {
    const label = await show(
      hostMessages.timedNotification({ time: formatTime(systemClock.now()), text }),
      ...buttons.map((button) => button.label),
      hostMessages.turnOff(),
    );
    openCritical.delete(notification);
    if (label === hostMessages.turnOff())
      await vscode.commands.executeCommand('workbench.action.openSettings', `proxbox.${severitySetting}`);
    const button = buttons.find((candidate) => candidate.label === label);
    if (button !== undefined) await vscode.commands.executeCommand(button.command, button.argument);
  } catch (error) {
    logger.error('Failed to show a notification', { error });
  }
}

/** Moves the pop-ups to the notification center once all their critical alarms have ended or were acknowledged. */
export function hideEndedNotifications(): void {
  if (openCritical.size === 0 || [...openCritical].some(({ isRelevant }) => isRelevant())) return;
  openCritical.clear();
  void hideStickyToast();
}
