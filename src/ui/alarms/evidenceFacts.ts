import { plainText } from '../../base/text.ts';
import type { AlarmEvidence } from '../../contract/model/alarms/alarmEvidence.ts';
import type { LineFact, Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { alarmMessages } from '../../domain/alarms/alarmMessages.ts';
import { evidenceMessages as messages } from '../../domain/alarms/evidence/evidenceMessages.ts';
import { evidenceGapTexts, evidenceSections } from '../../domain/alarms/evidence/evidenceText.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nodeJournalMessages } from '../../domain/text/nodeJournalMessages.ts';

/** Shows the evidence of a current or past alarm. */

const toLink = ({ label, action }: ActionButton): Span => ({ link: label, action });

/** Returns the alarm without its guesses about why a guest has stopped, if its evidence proves the cause. */
export function withoutGuesses<T extends { readonly explanation: string }>(
  alarm: T,
  evidence: AlarmEvidence | undefined,
): T {
  const { subjects = [], omittedSubjects } = evidence ?? {};
  const isProven =
    subjects.length > 0 &&
    omittedSubjects === 0 &&
    subjects.every(({ cause }) => cause?.code === 'outOfMemory');
  return isProven ? { ...alarm, explanation: '' } : alarm;
}

/** Returns one fact for each part of the evidence, with links to the full logs. */
export function evidenceFacts(
  model: FleetModel,
  clusterId: string | null,
  evidence: AlarmEvidence | undefined,
  explanation = '',
): LineFact[] {
  if (evidence === undefined || clusterId === null) return [];
  const facts = evidence.subjects.flatMap((subject) =>
    evidenceSections(subject, explanation).map(({ label, lines, logAtMs: atMs, upid }): LineFact => {
      const links: ActionButton[] = [];
      if (atMs !== undefined)
        links.push({
          label: nodeJournalMessages.open(),
          action: { kind: 'nodeLog', id: model.nodeId(clusterId, subject.node), atMs },
        });
      if (upid !== undefined)
        links.push({ label: alarmMessages.openTaskLog(), action: { kind: 'taskLog', id: clusterId, upid } });
      return {
        label,
        line: [
          ...(evidence.subjects.length > 1 ? [{ strong: plainText(subject.label) }, ' '] : []),
          ...lines.flatMap(({ text, isQuote, isDeciding }): Span[] =>
            isQuote ? [{ code: text, isOwnLine: true, ...(isDeciding && { isMarked: true }) }] : [text, ' '],
          ),
          ...links.map(toLink),
        ],
      };
    }),
  );
  const gaps = evidenceGapTexts(evidence).join(' ');
  const access = evidence.gaps.some(({ code }) => code === 'privilege')
    ? [
        ' ',
        toLink({ label: messages.getAccess(), action: { kind: 'getAccess', id: clusterId, need: 'logs' } }),
      ]
    : [];
  return gaps === '' ? facts : [...facts, { label: messages.notRead(), line: [gaps, ...access] }];
}

/** @param alarm the server's ID of the alarm. */
export function reportButton(connectionId: string, alarm: string, atMs?: number): ActionButton {
  return {
    label: messages.copyReport(),
    action: { kind: 'copyReport', connectionId, alarm, ...(atMs !== undefined && { atMs }) },
  };
}
