import { alarmMessages } from '../../src/domain/alarms/alarmMessages.ts';
import { nodeAlarmMessages } from '../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumLossMessages } from '../../src/domain/effective/displayedStateMessages.ts';
import { statusBarMessages } from '../../src/ui/quorum/statusBarMessages.ts';

/** Builds the expected parts of the status bar's text from the message catalogs. */

/** Returns the start of the text, such as "prod 2/3". */
export const votesOf = (name: string, votes: number | '?' = 3, expected: number | '?' = 3): string =>
  statusBarMessages.votes({ name, votes, expected });

/** Returns a part such as "pve3 offline". */
export const offlinePart = (subject: string): string =>
  alarmMessages.withSubject({ subject, condition: nodeAlarmMessages.offline() });

/** Returns a part such as "4 down". */
export const downPart = (count: number): string => quorumLossMessages.downCount({ count });

/** Joins the parts after an icon. */
export const statusText = (icon: string, ...parts: readonly string[]): string =>
  `$(${icon}) ${parts.join(' · ')}`;
