import { joinSentences } from '../../../../base/text.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { firstBlocker } from '../feasibility/findings.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { guardMessages as messages } from './guardMessages.ts';
import type { Refusal } from './rules.ts';

/** The answer of a rule whose facts Proxmox hides from the token. A read that fails is a refusal instead. */

export interface HiddenFact {
  readonly code: string;
  /** Names the missing check. */
  readonly finding: Finding;
  /** Says what was not checked. */
  readonly text: string;
  /** The privileges that the check needs, each with its path. */
  readonly needs: Readonly<Record<string, string>>;
}

/** A guest with the role `NoAccess` appears only in HA's list, which takes `Sys.Audit`. */
export const toSeeAllGuests = { 'VM.Audit': '/vms', 'Sys.Audit': '/' };

/** Returns a blocker with `guards.strict`. Otherwise, returns a warning and adds it to `api.unchecked`. */
export function notChecked(api: ClusterApi, { code, finding, text, needs }: HiddenFact): CheckResult {
  const privileges = Object.entries(needs)
    .map(([privilege, path]) => messages.privilegeOnPath({ privilege, path }))
    .join(', ');
  const message = joinSentences(text, messages.checkNeeds({ privileges }));
  if (api.hasStrictGuards?.()) return blocked(code, joinSentences(message, messages.strictRefusal()));
  const explained = explain(finding, message);
  api.unchecked?.push(explained);
  return warning(code, explained);
}

/** Like {@link notChecked}, for a rule that returns only refusals. */
export function refuseIfStrict(api: ClusterApi, fact: HiddenFact): Refusal | null {
  return firstBlocker([notChecked(api, fact)]);
}
