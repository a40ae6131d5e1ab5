import type { PlanVerdict } from '../../../../contract/intent/plan.ts';
import { type Finding, type FindingSubject, worstFirst } from '../../../../contract/operate/finding.ts';
import { about, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { type CheckedEntry, findingsIn, toReleased } from '../findings/checkResult.ts';
import { describeSetting } from '../findings/describeSetting.ts';
import { effectMessages, lossMessages } from '../findings/findingMessages.ts';

/** The subject and the main effect of a creation already say these. */
const addressKeys = ['vmid', 'newid', 'target', 'name', 'hostname'];

/** Returns an entry as a plan's reply has it. An entry that is blocked or unchanged has no effects of its own. */
export function toPlanVerdict({ loss, ...entry }: CheckedEntry): PlanVerdict {
  const { vmid, name, findings, ha } = entry;
  const subject: FindingSubject | null =
    vmid === null ? (name === null ? null : { kind: 'cluster', name }) : toGuestSubject({ ...entry, vmid });
  const own = entry.verdict === 'blocked' || entry.no_change ? [] : ownEffects(entry, loss);
  return {
    ...entry,
    findings: findings.map(toReleased),
    ha: ha.map(toReleased),
    ranked_findings: worstFirst([...about(subject, own), ...findingsIn([...findings, ...ha], subject)]),
  };
}

function ownEffects({ op, node, vmid, changes }: CheckedEntry, loss: Finding | undefined): Finding[] {
  if (op === 'delete') return [loss ?? lossMessages.guest.finding()];
  const settings = changes
    .filter(({ key }) => op !== 'create' || !addressKeys.includes(key))
    .map(({ key, before, after }) => describeSetting(key, before, after));
  if (op !== 'create') return settings;
  const created =
    vmid === null || node === null
      ? effectMessages.createsEntry.finding()
      : effectMessages.createsGuest.finding({ node });
  return [created, ...settings];
}
