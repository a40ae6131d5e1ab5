import { defineMessage } from '../base/messageCatalog.ts';

/** A text that contains an elapsed time, split around it so that a view can update the time by itself. */
export interface TimedText {
  readonly before: string;
  readonly after: string;
}

const agePlaceholder = '\u{10fffd}';
const labelWithAge = defineMessage('timedText.labelWithAge', '{label} ({age})');

/** Creates a timed text from a function that formats it for a given elapsed time. */
export function timedText(format: (age: string) => string): TimedText {
  const text = format(agePlaceholder);
  const index = text.lastIndexOf(agePlaceholder);
  if (index === -1) return defaultTimedText(text);
  return { before: text.slice(0, index), after: text.slice(index + agePlaceholder.length) };
}

/** Returns the default timed text, which appends the elapsed time in parentheses: "Stale (2m)". */
export function defaultTimedText(label: string): TimedText {
  return timedText((age) => labelWithAge({ label, age }));
}

/** Inserts a formatted elapsed time into a timed text. */
export function formatTimedText({ before, after }: TimedText, age: string): string {
  return `${before}${age}${after}`;
}
