import { compareNatural, plainText } from '../../../base/text.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { Finding, FindingCode } from '../../../ha/checks/finding.ts';
import { isRejected } from '../../../ha/prediction/clusterSnapshot.ts';
import { isProblemTone, type StateLabel } from '../../states/states.ts';
import { nameText } from '../../text/labels.ts';
import { operationButton } from '../../text/operationButtons.ts';
import { type Alarm, type AlarmGuest, clusterAlarm, fieldsFromState } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { alarmIdOf } from '../alarmIds.ts';
import { alarmMessages } from '../alarmMessages.ts';
import { resourceNames } from '../guestNames.ts';
import { shouldReportFailureTolerance } from './failedNodes.ts';
import { haAlarmMessages } from './haAlarmMessages.ts';

/**
 * Returns alarms for risks: violated or ignored rules, configuration findings, and an inability to tolerate a node
 * failure.
 */
export function riskAlarms(input: AlarmContext): Alarm[] {
  return [...ruleAlarms(input), ...findingAlarms(input), ...failureToleranceAlarms(input)];
}

function ruleAlarms({ source, entry }: AlarmContext): Alarm[] {
  const rules = [...source.index(entry.id).problems].filter((id) => id.startsWith('rule:'));
  return rules.sort(compareNatural).flatMap((id) => {
    const rule = source.rule(id);
    const state = source.health(id)?.state;
    if (rule === undefined || state === undefined || !isProblemTone(state.tone)) return [];
    const guests = rule.resources.map((sid) => guestOf({ source, entry }, sid));
    return [
      clusterAlarm(entry, {
        ...fieldsFromState(state),
        kind: isRejected(rule) ? 'ruleIgnored' : 'ruleViolated',
        // Both kinds use the `ruleViolated` prefix, so that stored acknowledgments still match.
        id: alarmIdOf('ruleViolated', id),
        tone: 'warn',
        recordId: id,
        subject: haAlarmMessages.rule({ name: nameText(rule.name) }),
        condition: isRejected(rule) ? haAlarmMessages.ruleIgnored : haAlarmMessages.ruleViolated,
        impact: ruleImpact(guests),
        headlineIncludesGuest: guests.length === 1,
        guests,
        actions: [
          { label: alarmMessages.revealRule(), action: { kind: 'reveal', id } },
          operationButton('change_ha_rule', [id]),
        ],
      }),
    ];
  });
}

function ruleImpact([first, ...others]: readonly AlarmGuest[]): StateLabel | null {
  if (first === undefined) return null;
  return others.length === 0
    ? haAlarmMessages.ruleAffectsGuest.message({ name: first.name })
    : haAlarmMessages.ruleAffectsGuests.message({ count: others.length + 1 });
}

function guestOf({ source, entry }: Pick<AlarmContext, 'source' | 'entry'>, sid: string): AlarmGuest {
  const resource = source.resource(source.resourceId(entry.id, sid));
  const vmid = Number(sid.slice(sid.indexOf(':') + 1));
  return {
    id: source.guestId(entry.id, vmid),
    ...(resource === undefined ? { label: nameText(sid), name: nameText(sid) } : resourceNames(resource)),
  };
}

/** Findings that other alarms already cover. */
const coveredByOtherAlarms: ReadonlySet<FindingCode> = new Set([
  'disarmed-too-long',
  'unknown-guest',
  'not-checked',
]);

function findingAlarms({ source, entry }: AlarmContext): Alarm[] {
  const { problems } = source.index(entry.id);
  const scope = entry.id.slice('cluster:'.length);
  const isSkipped = ({ code, severity, subjects }: Finding): boolean =>
    severity === 'information' ||
    severity === 'unknown' ||
    coveredByOtherAlarms.has(code) ||
    subjects.rules.some((name) => problems.has(`rule:${scope}/${name}`));
  return (source.findings(entry.id) ?? [])
    .filter((finding) => !isSkipped(finding))
    .map((finding) =>
      clusterAlarm(entry, {
        kind: 'finding',
        id: alarmIdOf('finding', entry.id, finding.id),
        tone: finding.severity === 'error' ? 'fail' : 'warn',
        icon: 'warning',
        condition: { code: finding.code, params: finding.params, text: finding.title },
        explanation: finding.explanation,
        nextStep: finding.nextStep,
        guests: finding.subjects.sids.map((sid) => guestOf({ source, entry }, sid)),
        actions: fixButtons({ source, entry }, finding),
      }),
    );
}

/** Returns the button that fixes a finding, if a single operation can. */
function fixButtons(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  { code, subjects: { sids, rules, groups } }: Finding,
): ActionButton[] {
  const last = sids.at(-1);
  const guest = last === undefined ? undefined : guestOf({ source, entry }, last);
  const existingId = (kind: 'rule' | 'group', [name]: readonly string[]): string | null => {
    const id = `${kind}:${entry.id.slice('cluster:'.length)}/${name}`;
    return (kind === 'rule' ? source.rule(id) : source.group(id)) === undefined ? null : id;
  };
  const rule = existingId('rule', rules);
  const group = existingId('group', groups);
  if (placementFindings.has(code) && guest !== undefined)
    return [
      {
        ...operationButton('migrate_with_ha', [guest.id]),
        label: alarmMessages.migrateNamedGuest({ guest: guest.label }),
      },
    ];
  if (code === 'unknown-group' && guest !== undefined)
    return [operationButton('change_ha_resource', [guest.id])];
  if (rule !== null) return [operationButton('change_ha_rule', [rule])];
  return group === null ? [] : [operationButton('change_ha_group', [group])];
}

/** Findings that can be fixed by migrating one of their guests. */
const placementFindings: ReadonlySet<FindingCode> = new Set([
  'negative-affinity-violated',
  'positive-affinity-violated',
  'not-on-best-node',
]);

/** Returns the alarm for a cluster that cannot tolerate a node failure. It is suppressed during a node outage. */
function failureToleranceAlarms({ source, entry }: AlarmContext): Alarm[] {
  const tolerance = source.failureTolerance(entry.id);
  if (
    tolerance === undefined ||
    !isProblemTone(tolerance.tone) ||
    !shouldReportFailureTolerance(source, entry.id)
  )
    return [];
  if (entry.record.fencing.state === 'disarmed' || entry.record.fencing.state === 'disarming') return [];
  return [
    clusterAlarm(entry, {
      kind: 'noFailureTolerance',
      // Resources stay frozen for a few HA rounds after a node has rebooted or HA was armed.
      ...(source.index(entry.id).tallies.ha.count('notice') > 0 ? { delayMs: 60_000 } : {}),
      tone: 'warn',
      icon: tolerance.icon,
      condition: { code: tolerance.code, params: tolerance.params, text: tolerance.badge },
      explanation: [tolerance.explanation, ...tolerance.details]
        .map((text) => plainText(text, 300))
        .join(' '),
      nextStep: tolerance.nextStep ?? '',
      actions: [{ label: alarmMessages.whatIf(), action: { kind: 'whatIf', id: entry.id } }],
    }),
  ];
}
