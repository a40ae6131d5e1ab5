import { joinSentences } from '../../../base/text.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { blocked, firstBlocker, warning } from '../preflight/findings.ts';
import { guardMessages as messages } from './guardMessages.ts';
import type { Refusal } from './rules.ts';

/** The answer of a rule whose facts Proxmox hides from the token. A read that fails is a refusal instead. */

export interface HiddenFact {
  readonly code: string;
  /** Says what was not checked. */
  readonly text: string;
  /** The privileges that the check needs, each with its path. */
  readonly needs: Readonly<Record<string, string>>;
}

/** A guest with the role `NoAccess` appears only in HA's list, which takes `Sys.Audit`. */
export const toSeeAllGuests = { 'VM.Audit': '/vms', 'Sys.Audit': '/' };

/** Returns a blocker with `guards.strict`. Otherwise, returns a warning and adds it to `api.unchecked`. */
export function notChecked(api: ClusterApi, { code, text, needs }: HiddenFact): PlanFinding {
  const privileges = Object.entries(needs)
    .map(([privilege, path]) => messages.privilegeOnPath({ privilege, path }))
    .join(', ');
  const message = joinSentences(text, messages.checkNeeds({ privileges }));
  if (api.hasStrictGuards?.()) return blocked(code, joinSentences(message, messages.strictRefusal()));
  api.unchecked?.add(message);
  return warning(code, message);
}

/** Like {@link notChecked}, for a rule that returns only refusals. */
export function refuseIfStrict(api: ClusterApi, fact: HiddenFact): Refusal | null {
  return firstBlocker([notChecked(api, fact)]);
}
