import { type Alarm, severityOf } from '../../domain/alarms/alarm.ts';
import type { AlarmKind } from '../../domain/alarms/alarmKinds.ts';
import { staticHeadline } from '../../domain/alarms/alarmText.ts';
import type { Finding, FindingCode, FindingSeverity } from '../../ha/checks/finding.ts';
import { commonMessages } from '../text/commonMessages.ts';
import type { Anchor, HaDocument } from './haDocument.ts';

/** Converts alarms and HA findings to entries of the Problems panel. */

/** A range within one line. All positions are zero-based. */
export interface ProblemRange {
  readonly line: number;
  readonly start: number;
  readonly end: number;
}

/** A finding or an alarm as an entry in the editor's Problems view. */
export interface Problem {
  readonly code: FindingCode | AlarmKind;
  readonly severity: FindingSeverity;
  readonly message: string;
  readonly range: ProblemRange;
  /** Other lines that the problem refers to. */
  readonly related: readonly { readonly range: ProblemRange; readonly message: string }[];
}

/** Alarms that are already reported as findings, on the lines of the affected rules. */
const reportedByFindings: ReadonlySet<AlarmKind> = new Set(['finding', 'ruleViolated', 'ruleIgnored']);

const problemSeverities = { critical: 'error', warning: 'warning', info: 'information' } as const;

/** Converts active alarms to problems on the cluster's line of the HA document. */
export function alarmProblems(alarms: readonly Alarm[], document: HaDocument): Problem[] {
  const range = rangeOf(document.lines.get('cluster') ?? 0, document);
  return alarms
    .filter(({ kind }) => !reportedByFindings.has(kind))
    .map((alarm) => {
      const { kind, explanation, nextStep } = alarm;
      return {
        code: kind,
        severity: problemSeverities[severityOf(alarm)],
        message: `${staticHeadline(alarm)}. ${explanation}${nextStep === '' ? '' : ` ${commonMessages.nextStep({ step: nextStep })}`}`,
        range,
        related: [],
      };
    });
}

const maxRelatedLines = 10;

/** Converts findings to problems on the lines of the objects that they refer to. */
export function findingProblems(findings: readonly Finding[], document: HaDocument): Problem[] {
  return findings.map((finding) => {
    const { code, severity, title, explanation, nextStep } = finding;
    const [first = 0, ...others] = linesOf(finding, document);
    return {
      code,
      severity,
      message: `${title}. ${explanation} ${commonMessages.nextStep({ step: nextStep })}`,
      range: rangeOf(first, document),
      related: others
        .slice(0, maxRelatedLines)
        .map((line) => ({ range: rangeOf(line, document), message: document.lineAt(line).trim() })),
    };
  });
}

/** Findings that are reported once per resource, and therefore point to the resource instead of the rule. */
const perResourceCodes: ReadonlySet<FindingCode> = new Set([
  'outside-strict-nodes',
  'not-on-best-node',
  'unknown-group',
]);

const dedicatedAnchors: Readonly<Partial<Record<FindingCode, Anchor>>> = {
  'two-votes': 'votes',
  'disarmed-too-long': 'stack',
  'unmanaged-guests': 'unmanaged',
};

function linesOf({ code, subjects }: Finding, { lines }: HaDocument): number[] {
  const resources = subjects.sids.map((sid): Anchor => `sid:${sid}`);
  const constraints = [
    ...subjects.rules.map((name): Anchor => `rule:${name}`),
    ...subjects.groups.map((name): Anchor => `group:${name}`),
  ];
  const dedicated = dedicatedAnchors[code];
  const anchors: Anchor[] = [
    ...(dedicated === undefined ? [] : [dedicated]),
    ...(perResourceCodes.has(code) ? [...resources, ...constraints] : [...constraints, ...resources]),
  ];
  const found = [...new Set(anchors.flatMap((anchor) => lines.get(anchor) ?? []))];
  return found.length > 0 ? found : [lines.get('cluster') ?? 0];
}

function rangeOf(line: number, document: HaDocument): ProblemRange {
  const text = document.lineAt(line);
  return { line, start: text.length - text.trimStart().length, end: text.length };
}
