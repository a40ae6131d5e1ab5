import * as vscode from 'vscode';
import { type Tone, tones } from '../../contract/stateView.ts';
import { hostMessages } from '../../ui/host/hostMessages.ts';
import type { BadgeLetter } from '../../ui/text/rowFormatting.ts';

/** Severity badges at the right edge of tree rows, implemented as file decorations. */

const scheme = 'proxbox-row';

/** Returns a URI that encodes a row's badge. A new badge gives a new URI, so no change event is needed. */
export function rowUri(rowId: string, letter: BadgeLetter, tone: Tone, alarmCount = 0): vscode.Uri {
  return vscode.Uri.from({
    scheme,
    path: `/${encodeURIComponent(rowId)}`,
    query: `${letter}${tone}`,
    fragment: alarmCount === 0 ? '' : String(Math.min(alarmCount, 99)),
  });
}

const badgeTooltips: Readonly<Record<BadgeLetter, string>> = {
  E: hostMessages.badgeCritical(),
  W: hostMessages.badgeWarning(),
  S: hostMessages.badgeStale(),
  '?': hostMessages.badgeUnknown(),
};

/** Registers the provider of the badges, which stay visible when a row's description is truncated. */
export function registerRowDecorations(): vscode.Disposable {
  return vscode.window.registerFileDecorationProvider({
    provideFileDecoration(uri) {
      if (uri.scheme !== scheme) return undefined;
      const letter = uri.query.slice(0, 1);
      const tone = tones.find((candidate) => candidate === uri.query.slice(1));
      if (!isBadgeLetter(letter)) return undefined;
      const color = tone === 'fail' ? new vscode.ThemeColor('list.errorForeground') : undefined;
      const symbol = letter === 'E' || letter === 'W' ? '!' : '?';
      return {
        badge: uri.fragment || symbol,
        tooltip: badgeTooltips[letter],
        ...(color === undefined ? {} : { color }),
      };
    },
  });
}

function isBadgeLetter(text: string): text is BadgeLetter {
  return Object.hasOwn(badgeTooltips, text);
}
