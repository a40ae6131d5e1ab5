import { plural } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { ActionButton } from '../../contract/panels.ts';
import type { Finding, FindingCode } from '../../ha/checks/finding.ts';
import { isRefused } from '../../ha/prediction/clusterPicture.ts';
import { isProblemTone } from '../states/states.ts';
import { nameText, resourceLabel } from '../text/labels.ts';
import { verbButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm, saidBy } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';
import { nameIn } from './guestNames.ts';

/** What hurts only once something else fails: rules that do not hold, faults in the configuration, no room for one node less. */
export function riskAlarms(scene: ClusterScene): Alarm[] {
  return [...ruleAlarms(scene), ...findingAlarms(scene), ...spareAlarms(scene)];
}

function ruleAlarms({ source, entry }: ClusterScene): Alarm[] {
  const rules = [...source.index(entry.id).problems].filter((id) => id.startsWith('rule:'));
  return rules.sort(compareNatural).flatMap((id) => {
    const rule = source.rule(id);
    const state = source.judgement(id)?.state;
    if (rule === undefined || state === undefined || !isProblemTone(state.tone)) return [];
    const guests = rule.resources.map((sid) => guestOf({ source, entry }, sid));
    const [first] = guests;
    const who =
      guests.length === 1 && first !== undefined ? nameIn(first.label) : plural(guests.length, 'guest');
    const isLeftOut = isRefused(rule);
    return [
      clusterAlarm(entry, {
        ...saidBy(state),
        kind: 'ruleBroken',
        tone: 'warn',
        about: id,
        subject: `rule "${nameText(rule.name)}"`,
        what: isLeftOut ? 'infeasible' : state.label,
        cost: first === undefined ? null : isLeftOut ? `HA places ${who} without it` : `concerns ${who}`,
        guests,
        actions: [
          { label: 'Reveal Rule', action: { kind: 'reveal', id } },
          verbButton('change_ha_rule', [id]),
        ],
      }),
    ];
  });
}

function guestOf({ source, entry }: Pick<ClusterScene, 'source' | 'entry'>, sid: string): AlarmGuest {
  const resource = source.resource(source.resourceId(entry.id, sid));
  const vmid = Number(sid.slice(sid.indexOf(':') + 1));
  return {
    id: source.guestId(entry.id, vmid),
    label: resource === undefined ? nameText(sid) : resourceLabel(resource),
  };
}

/** Findings that other alarms tell as they happen. */
const alarmedElsewhere: ReadonlySet<FindingCode> = new Set(['disarmed-long', 'unknown-guest', 'not-checked']);

function findingAlarms({ source, entry }: ClusterScene): Alarm[] {
  const { problems } = source.index(entry.id);
  const scope = entry.id.slice('cluster:'.length);
  const isReported = ({ code, severity, subjects }: Finding): boolean =>
    severity === 'information' ||
    severity === 'unknown' ||
    alarmedElsewhere.has(code) ||
    subjects.rules.some((name) => problems.has(`rule:${scope}/${name}`));
  return (source.findings(entry.id) ?? [])
    .filter((finding) => !isReported(finding))
    .map((finding) =>
      clusterAlarm(entry, {
        kind: 'finding',
        id: `finding ${entry.id} ${finding.id}`,
        tone: finding.severity === 'error' ? 'fail' : 'warn',
        icon: 'warning',
        what: finding.title,
        meaning: finding.explanation,
        nextStep: finding.nextStep,
        guests: finding.subjects.sids.map((sid) => guestOf({ source, entry }, sid)),
        actions: mending({ source, entry }, finding),
      }),
    );
}

/** What mends a finding, where one order can. */
function mending(
  { source, entry }: Pick<ClusterScene, 'source' | 'entry'>,
  { code, subjects: { sids, rules, groups } }: Finding,
): ActionButton[] {
  const last = sids.at(-1);
  const guest = last === undefined ? undefined : guestOf({ source, entry }, last);
  const section = (kind: 'rule' | 'group', [name]: readonly string[]): string | null => {
    const id = `${kind}:${entry.id.slice('cluster:'.length)}/${name}`;
    return (kind === 'rule' ? source.rule(id) : source.group(id)) === undefined ? null : id;
  };
  const [rule, group] = [section('rule', rules), section('group', groups)];
  if (misplaced.has(code) && guest !== undefined)
    return [{ ...verbButton('migrate_with_ha', [guest.id]), label: `Migrate ${guest.label}…` }];
  if (code === 'unknown-group' && guest !== undefined) return [verbButton('change_ha_resource', [guest.id])];
  if (rule !== null) return [verbButton('change_ha_rule', [rule])];
  return group === null ? [] : [verbButton('change_ha_group', [group])];
}

/** Findings that end when one of their guests goes to another node. */
const misplaced: ReadonlySet<FindingCode> = new Set(['apart-together', 'together-split', 'not-on-best-node']);

/** Whether any one node may fail. While one is lost that is no longer a matter of rest. */
function spareAlarms({ source, entry, hasLostNodes }: ClusterScene): Alarm[] {
  const survival = source.survival(entry.id);
  if (survival === undefined || !isProblemTone(survival.tone) || hasLostNodes) return [];
  if (entry.record.fencing.state === 'disarmed' || entry.record.fencing.state === 'disarming') return [];
  return [
    clusterAlarm(entry, {
      kind: 'noSpare',
      tone: 'warn',
      icon: survival.icon,
      what: survival.badge,
      meaning: [survival.explanation, ...survival.stranded].map((text) => plainText(text, 300)).join(' '),
      nextStep: survival.nextStep ?? '',
      actions: [{ label: 'What If…', action: { kind: 'whatIf', id: entry.id } }],
    }),
  ];
}
