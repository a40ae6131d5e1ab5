import * as vscode from 'vscode';
import type { Logger } from '../../base/logger.ts';
import { plainText } from '../../base/text.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import { showWarning } from '../dialogs.ts';
import type { SettingProblem } from './connectionSettings.ts';
import { settingProblemMessages } from './settingMessages.ts';

/** Warns the user about invalid entries in the `proxbox.connections` setting. */

const maxLoggedProblems = 20;

/** Reports errors in the connection list once, and again only when they change. */
export class SettingProblemReporter {
  readonly #logger: Logger;
  #reported = '';

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  report(problems: readonly SettingProblem[]): void {
    const key = JSON.stringify(problems);
    if (key === this.#reported) return;
    this.#reported = key;
    const [first] = problems;
    if (first === undefined) return;
    for (const problem of problems.slice(0, maxLoggedProblems))
      this.#logger.warn('Invalid connection in the settings', { ...problem });
    if (problems.length > maxLoggedProblems)
      this.#logger.warn(`${problems.length - maxLoggedProblems} more connections are invalid`);
    void showProblem(first, problems.length - 1);
  }
}

function problemText({ index, id, message }: SettingProblem, omittedCount: number): string {
  if (index === null) return settingProblemMessages.invalidList({ reason: message });
  const name = id === null ? `#${index + 1}` : plainText(id, 60);
  const text = settingProblemMessages.invalidConnection({ name, reason: message });
  return omittedCount > 0 ? `${text} ${settingProblemMessages.moreProblems({ count: omittedCount })}` : text;
}

async function showProblem(first: SettingProblem, omittedCount: number): Promise<void> {
  const choice = await showWarning(problemText(first, omittedCount), hostMessages.openSettings());
  if (choice !== undefined)
    await vscode.commands.executeCommand('workbench.action.openSettings', 'proxbox.connections');
}
