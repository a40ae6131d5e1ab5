/** The parsed status text of a master or LRM row: `NODE (STATE, WATCHDOG, TIME) - SUFFIX`. */
export interface HaStatusText {
  readonly node: string;
  readonly state: string;
  readonly watchdog: string | null;
  readonly suffix: string;
}

/**
 * Parses the `status` text of a proxbox-api row, which is the only source of these states there. Returns `null` for
 * any other format.
 */
export function parseHaStatusText(text: string): HaStatusText | null {
  const open = text.indexOf(' (');
  const close = text.indexOf(')', open);
  if (open <= 0 || close === -1) return null;
  const parts = text.slice(open + 2, close).split(', ');
  const watchdog = parts.find((part) => part.startsWith('watchdog '));
  return {
    node: text.slice(0, open),
    state: parts[0] ?? '',
    watchdog: watchdog?.slice('watchdog '.length) ?? null,
    suffix: text.slice(close + 1).replace(/^[\s-]+/, ''),
  };
}
