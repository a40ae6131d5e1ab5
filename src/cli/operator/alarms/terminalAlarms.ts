import { formatAge } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import { withNameFirst } from '../../../contract/guestName.ts';
import { type AlarmSeverity, isAtLeast } from '../../../contract/model/alarms/alarmSeverity.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import { alarmViewMessages } from '../../../ui/alarms/alarmViewMessages.ts';
import { hang, paint, type TerminalStyle } from '../../terminalPreview.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';

/** Lists alarms with their fixes, for a person at a terminal. */

export type ListedAlarm = FleetAlarm & {
  readonly explainedBy?: string | undefined;
  readonly shortId: string;
};

const colors = { critical: 'red', warning: 'yellow', info: 'dim' } as const;
const indent = ' '.repeat(10);

/** Returns each alarm with its first fix. An alarm that another one explains follows that one, without a fix. */
export function alarmListLines(
  alarms: readonly ListedAlarm[],
  nowMs: number,
  style: TerminalStyle,
): string[] {
  const namesCluster = new Set(alarms.map(({ cluster }) => cluster)).size > 1;
  const causeOf = (alarm: ListedAlarm) =>
    alarms.find(
      ({ id, explainedBy, acknowledgement }) =>
        id === alarm.explainedBy && explainedBy === undefined && acknowledgement === null,
    );
  const headline = (alarm: ListedAlarm): string => {
    const { cluster, summary, sinceMs, acknowledgement, shortId } = alarm;
    const facts = [
      formatAge(Math.max(0, nowMs - sinceMs)),
      ...(acknowledgement === null ? [] : [messages.silencedBy({ user: acknowledgement.by })]),
      shortId,
    ];
    const text = withNameFirst(summary).replace(/\.$/, '');
    return `${namesCluster && cluster !== null ? `${cluster}: ` : ''}${text} (${facts.join(', ')})`;
  };
  const leads = new Set(alarms.map((alarm) => causeOf(alarm) ?? alarm));
  return [...leads].flatMap((lead) => {
    const effects = alarms.filter((alarm) => causeOf(alarm) === lead);
    const severity = effects.reduce<AlarmSeverity>(
      (worst, effect) => (isAtLeast(worst, effect.severity) ? worst : effect.severity),
      lead.severity,
    );
    const label = alarmViewMessages[severity]().padEnd(indent.length);
    const [first = '', ...rest] = hang(label, headline(lead), style);
    return [
      paint(style, colors[severity], label) + first.slice(label.length),
      ...rest,
      ...effects.flatMap((effect) => hang(`${indent}- `, headline(effect), style)),
      ...fixLines(lead, style),
    ];
  });
}

function fixLines({ remedies = [], nextStep, severity }: FleetAlarm, style: TerminalStyle): string[] {
  const { type, command = null, node, advice } = remedies.find((remedy) => remedy.command !== null) ?? {};
  const step =
    nextStep !== '' && (command === null || severity === 'critical') ? hang(indent, nextStep, style) : [];
  if (command === null) return step;
  const comments = [
    ...(advice === undefined ? [] : [advice]),
    ...(type === 'command' ? [messages.asRootOn({ node: node ?? '' })] : []),
  ];
  return [
    ...step,
    ...comments
      .flatMap((text) => hang(indent, text, { ...style, columns: style.columns - 2 }))
      .map((line) => paint(style, 'dim', `${indent}# ${line.trimStart()}`)),
    ...wrapCommand(command, style.columns - indent.length).map((line) => indent + paint(style, 'cyan', line)),
  ];
}

/** Breaks a command between its words with backslashes, so that it can still be pasted. A long word stays whole. */
function wrapCommand(command: string, width: number): string[] {
  const lines: string[] = [];
  for (const [word] of plainText(command, Number.POSITIVE_INFINITY).matchAll(
    /(?:'[^']*'|"[^"]*"|\\.|\S)+/g,
  )) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length + 3 < width)
      lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(last === undefined ? word : `  ${word}`);
  }
  return lines.map((line, index) => (index < lines.length - 1 ? `${line} \\` : line));
}
