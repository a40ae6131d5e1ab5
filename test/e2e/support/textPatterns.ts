import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { nodeAlarmMessages } from '../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';

/** Patterns for texts that the end-to-end tests look for, built from the message catalogs. */

/** Matches a count. */
export const anyCount = /\d+/;

/** Matches an elapsed time such as "<1m", "42s" or "1m 42s". */
export const anyAge = /<?\d+[smhd](?: \d+[smh])?/;

/** Matches the patterns in this order, with any text between them. */
export function inSequence(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => `(?:${source})`).join('.*'), 's');
}

/** Matches any of the patterns. */
export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => `(?:${source})`).join('|'), 's');
}

/** Matches an alarm's condition with any elapsed time. */
export function withAge(condition: string | RegExp): RegExp {
  return messagePattern(alarmMessages.withAge, { condition, age: anyAge });
}

/** Matches the subject and condition of an alarm's headline. */
export function withSubject(subject: string, condition: string | RegExp): RegExp {
  return messagePattern(alarmMessages.withSubject, { subject, condition });
}

/** Matches an alarm's headline followed by its impact. */
export function withImpact(headline: string | RegExp, impact: string | RegExp): RegExp {
  return messagePattern(alarmMessages.withImpact, { headline, impact });
}

/** Matches an alarm's headline with the name of its cluster or connection. */
export function withCluster(cluster: string, headline: string | RegExp): RegExp {
  return messagePattern(alarmMessages.withCluster, { cluster, headline });
}

/** Matches the start of the headline for an offline node, with any elapsed time. */
export function nodeOffline(node: string): RegExp {
  const minimum = messagePattern(nodeAlarmMessages.offlineWithMinimumAge, { age: anyAge });
  return withSubject(node, anyOf(withAge(nodeAlarmMessages.offline()), minimum));
}

/** Matches the impact of an alarm with any number of guests down. */
export const guestsDown = messagePattern(alarmMessages.guestsDown, { count: anyCount });
