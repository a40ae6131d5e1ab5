import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { noticeEnd } from '../../domain/notifications/noticeEnd.ts';
import type { Notice } from '../../domain/notifications/noticeKinds.ts';
import { editorCommandLink } from '../../ui/text/markdown.ts';
import { showUntil } from '../messages.ts';

/**
 * Shows a notice for as long as it is true and has not been read. The editor's usual messages cannot be taken back, and would go on
 * telling of a node that is there again. Never rejects.
 */
export async function showNotice(logger: Logger, notice: Notice): Promise<void> {
  const { edge, kind, text, buttons } = notice;
  logger.info('notice', { edge, text });
  const links = [
    ...buttons.map(({ label, command, argument }) => editorCommandLink(label, command, argument)),
    editorCommandLink('Settings', 'workbench.action.openSettings', `proxbox.notifications.${kind}`),
  ];
  try {
    await showUntil(
      text,
      links,
      noticeEnd(notice, systemClock, () => vscode.window.state.active),
    );
  } catch (error) {
    logger.error('a notice could not be shown', { error });
  }
}
