import { joinSentences } from '../../base/text.ts';
import type { Section, SectionName } from '../../contract/model/cluster.ts';
import { checkMessages } from './checkMessages.ts';
import { type Finding, type StaleReason, subjectsOf, titleFields } from './finding.ts';
import { missingDataMessages } from './missingDataMessages.ts';

/** Explains why HA checks could not run. */

/** Further reasons are only counted. */
const maxListedReasons = 5;

/** Explanations of why no check can run on a cluster. */
export const staleReasonMessages: Readonly<Record<StaleReason, () => string>> = {
  noQuorum: missingDataMessages.noQuorum,
  quorumUnknown: missingDataMessages.quorumUnknown,
  stale: missingDataMessages.stale,
  neverRead: missingDataMessages.neverRead,
};

/** Explains why a section is unreliable. Returns `null` if it was loaded completely or if its absence is normal. */
export function explainMissingSection(name: SectionName, { state, droppedRows }: Section): string | null {
  const section = missingDataMessages[`${name}Section`]();
  switch (state) {
    case 'read':
      return droppedRows === 0 ? null : missingDataMessages.sectionHasInvalidRows({ section });
    case 'movedToRules':
      return null;
    case 'notOffered':
      // Older Proxmox versions have no rules, and newer ones have no groups.
      return name === 'haRules' || name === 'haGroups'
        ? null
        : missingDataMessages.sectionUnsupported({ section });
    case 'failed':
      return missingDataMessages.sectionFailed({ section });
    case 'never':
      return missingDataMessages.sectionNotLoaded({ section });
    case 'unknown':
      return missingDataMessages.sectionStateUnknown({ section });
  }
}

/** Builds the single finding that covers all checks that could not run. */
export function notCheckedFinding(checked: 'none' | 'some', reasons: readonly string[]): Finding {
  const more = reasons.length - maxListedReasons;
  return {
    id: 'not-checked',
    code: 'not-checked',
    severity: 'unknown',
    ...titleFields(
      (checked === 'none' ? checkMessages.notCheckedTitle : checkMessages.partlyCheckedTitle).message(),
    ),
    explanation: joinSentences(
      ...reasons.slice(0, maxListedReasons),
      more > 0 ? checkMessages.moreReasons({ count: more }) : null,
    ),
    nextStep: checkMessages.notCheckedStep(),
    subjects: subjectsOf({}),
  };
}
