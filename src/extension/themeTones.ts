import * as vscode from 'vscode';
import type { Tone } from '../contract/stateView.ts';

/** Maps status tones to VS Code theme colors. */

/**
 * The theme color of each tone's icon. `neutral` (normal) uses the text color, and `notice` means paused or in
 * maintenance.
 */
const toneTokens: Readonly<Record<Tone, string | null>> = {
  fail: 'charts.red',
  unknown: 'descriptionForeground',
  warn: 'proxbox.warning',
  notice: 'charts.purple',
  busy: 'charts.blue',
  ok: 'charts.green',
  neutral: null,
  off: 'descriptionForeground',
};

/** Returns the theme color for an icon, or `undefined` for the text color. */
export function iconColor(tone: Tone): vscode.ThemeColor | undefined {
  const token = toneTokens[tone];
  return token === null ? undefined : new vscode.ThemeColor(token);
}
