import assert from 'node:assert/strict';
import { countdownMessages } from '../../../src/contract/pages/countdownMessages.ts';
import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { capacityAlarmMessages } from '../../../src/domain/alarms/rules/capacityAlarmMessages.ts';
import { nodeAlarmMessages } from '../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { recoveryMessages } from '../../../src/domain/alarms/rules/recoveryMessages.ts';
import { quorumStateMessages } from '../../../src/domain/states/quorumStateMessages.ts';
import { storageLabel } from '../../../src/domain/text/labels.ts';

/** Builds expected UI texts from the message catalogs, so that tests do not depend on their wording. */

/** Joins the facts of a row description. */
export function facts(...parts: readonly string[]): string {
  return parts.join(' · ');
}

/** Returns a quorum state with its votes, such as "Quorate, 3/3 votes". */
export function withVotes(state: string, votes: number, expected: number): string {
  return quorumStateMessages.withVotes({
    state,
    votes: quorumStateMessages.votesOfExpected({ votes, expected }),
  });
}

/** The parts of an alarm's headline. */
export interface HeadlineParts {
  readonly cluster?: string;
  readonly subject?: string;
  readonly age?: string;
  readonly impact?: string;
}

/** Returns the headline of an alarm, such as "prod: pve2 offline for 42s, 1 guest down". */
export function headline(condition: string, { cluster, subject, age, impact }: HeadlineParts = {}): string {
  let text = age === undefined ? condition : alarmMessages.withAge({ condition, age });
  if (subject !== undefined) text = alarmMessages.withSubject({ subject, condition: text });
  if (impact !== undefined) text = alarmMessages.withImpact({ headline: text, impact });
  return cluster === undefined ? text : alarmMessages.withCluster({ cluster, headline: text });
}

/** Returns the headline for an offline node. */
export function offlineHeadline(node: string, guestsDown: number, parts: HeadlineParts = {}): string {
  const impact =
    guestsDown === 0 ? nodeAlarmMessages.noGuestsDown() : alarmMessages.guestsDown({ count: guestsDown });
  return headline(nodeAlarmMessages.offline(), { subject: node, impact, ...parts });
}

/** Returns the start of the headline for a storage that is 100% full. */
export function fullStorageHeadline(name: string, node: string): string {
  const subject = capacityAlarmMessages.storage({ storage: storageLabel({ name, node }) });
  return headline(capacityAlarmMessages.storageFull({ percent: '100%' }), { subject });
}

/** Returns the countdown to the fencing of a node. */
export function fencingIn(duration: string, certainty: 'exact' | 'approximate' | 'atMost' = 'exact'): string {
  return countdownMessages[certainty]({ event: recoveryMessages.fencing(), duration });
}

/** Returns the countdown to the recovery of a node's guests. */
export function recoveryIn(duration: string, certainty: 'approximate' | 'atMost' = 'approximate'): string {
  return countdownMessages[certainty]({ event: recoveryMessages.earliestRecovery(), duration });
}

/** Asserts that a text contains another. */
export function assertIncludes(text: string | null | undefined, part: string): void {
  assert.ok(text?.includes(part), `expected "${part}" in:\n${text}`);
}

/** Asserts that a text starts with another. */
export function assertStartsWith(text: string | null | undefined, start: string): void {
  assert.equal(text?.slice(0, start.length), start);
}
