import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { waitForDismissal } from '../../domain/notifications/notificationDismissal.ts';
import type { Notification } from '../../domain/notifications/notificationTypes.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { editorCommandLink } from '../../ui/text/markdown.ts';
import { showNotificationUntil } from '../dialogs.ts';
import { notificationSettingKey } from './notificationSettingKey.ts';

/**
 * Shows a notification until its condition ends or the user dismisses it. It uses a progress notification,
 * because a regular one cannot be withdrawn and would keep reporting a node that is back online. Its icon is
 * always the one for information, so the text starts with the severity. Never rejects.
 */
export async function showNotification(logger: Logger, notification: Notification): Promise<void> {
  const { transition, kind, severity, text, buttons } = notification;
  logger.info('Notification', { transition, text });
  const links = [
    ...buttons.map(({ label, command, argument }) => editorCommandLink(label, command, argument)),
    editorCommandLink(
      hostMessages.settings(),
      'workbench.action.openSettings',
      `proxbox.${notificationSettingKey(kind)}`,
    ),
  ];
  try {
    await showNotificationUntil(
      severity === undefined ? text : hostMessages[`${severity}Notification`]({ text }),
      links,
      waitForDismissal(notification, systemClock, () => vscode.window.state.active),
    );
  } catch (error) {
    logger.error('Failed to show a notification', { error });
  }
}
