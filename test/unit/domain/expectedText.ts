import { formatDuration } from '../../../src/base/format.ts';
import { alarmMessages } from '../../../src/domain/alarms/alarmMessages.ts';
import { nodeAlarmMessages } from '../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumAlarmMessages } from '../../../src/domain/alarms/rules/quorumAlarmMessages.ts';
import { quorumStateMessages } from '../../../src/domain/states/quorumStateMessages.ts';

/** Builds the expected headline of an alarm from its parts. `ageMs` adds the default form of the elapsed time. */
export function headline(
  subject: string | null,
  condition: string,
  impact: string | null = null,
  ageMs?: number,
): string {
  const timed =
    ageMs === undefined ? condition : alarmMessages.withAge({ condition, age: formatDuration(ageMs) });
  const start = subject === null ? timed : alarmMessages.withSubject({ subject, condition: timed });
  return impact === null ? start : alarmMessages.withImpact({ headline: start, impact });
}

/** Builds the expected headline for an offline node. */
export function offlineHeadline(node: string, guestsDown: number, ageMs?: number): string {
  return headline(node, nodeAlarmMessages.offline(), alarmMessages.guestsDown({ count: guestsDown }), ageMs);
}

/** Builds the expected headline for a loss of quorum. */
export function noQuorumHeadline(votes: number, expected: number, guestsAtRisk: number): string {
  const condition = quorumAlarmMessages.noQuorumWithVotes({
    votes: quorumStateMessages.votesOfExpected({ votes, expected }),
  });
  return headline(null, condition, alarmMessages.guestsAtRisk({ count: guestsAtRisk }));
}
