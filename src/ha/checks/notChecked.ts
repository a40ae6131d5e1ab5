import { joinSentences } from '../../base/text.ts';
import type { Section, SectionName } from '../../contract/model/cluster.ts';
import { dataGapMessages, notCheckedMessages } from './dataGapMessages.ts';
import { type Finding, type StaleReason, subjectsOf, titleFields } from './finding.ts';

/** Explains why HA checks could not run. */

/** The maximum number of reasons to list. The rest are summarized as a count. */
const maxListedReasons = 5;

/** Explanations of why no check can run on a cluster. */
export const staleReasonMessages: Readonly<Record<StaleReason, () => string>> = {
  noQuorum: dataGapMessages.noQuorum,
  quorumUnknown: dataGapMessages.quorumUnknown,
  stale: dataGapMessages.stale,
  neverLoaded: dataGapMessages.neverLoaded,
};

/** Explains why a section is unreliable. Returns `null` if it was loaded completely or if its absence is normal. */
export function explainMissingSection(name: SectionName, { state, droppedRows }: Section): string | null {
  const section = dataGapMessages[`${name}Section`]();
  switch (state) {
    case 'read':
      return droppedRows === 0 ? null : dataGapMessages.sectionHasInvalidRows({ section });
    case 'movedToRules':
      return null;
    case 'unsupported':
      // Older Proxmox versions have no rules, and newer ones have no groups.
      return name === 'haRules' || name === 'haGroups'
        ? null
        : dataGapMessages.sectionUnsupported({ section });
    case 'failed':
      return dataGapMessages.sectionFailed({ section });
    case 'notLoaded':
      return dataGapMessages.sectionNotLoaded({ section });
    case 'unknown':
      return dataGapMessages.sectionStateUnknown({ section });
  }
}

/** Builds the single finding that covers all checks that could not run. */
export function notCheckedFinding(coverage: 'none' | 'some', reasons: readonly string[]): Finding {
  const omittedCount = reasons.length - maxListedReasons;
  return {
    id: 'not-checked',
    code: 'not-checked',
    severity: 'unknown',
    ...titleFields(
      (coverage === 'none'
        ? notCheckedMessages.notCheckedTitle
        : notCheckedMessages.partlyCheckedTitle
      ).message(),
    ),
    explanation: joinSentences(
      ...reasons.slice(0, maxListedReasons),
      omittedCount > 0 ? notCheckedMessages.moreReasons({ count: omittedCount }) : null,
    ),
    nextStep: notCheckedMessages.notCheckedStep(),
    subjects: subjectsOf({}),
  };
}
