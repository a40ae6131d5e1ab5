import { joinSentences } from '../../../../base/text.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { asRisk } from '../../../../contract/operate/risks.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { type CheckResult, warning } from '../findings/checkResult.ts';
import { guardMessages as messages } from './guardMessages.ts';

/** The answer of a rule whose facts Proxmox hides from the token. A read that fails is a refusal instead. */

export interface HiddenFact {
  readonly code: string;
  /** Names the missing check. */
  readonly finding: Finding;
  /** Says what was not checked. */
  readonly text: string;
  /** The privileges that the check needs, each with its path. */
  readonly needs: Readonly<Record<string, string>>;
  /** Set if the change deletes nothing, so that the missing check is only a warning. */
  readonly deletesNothing?: boolean;
}

/** A guest with the role `NoAccess` appears only in HA's list, which takes `Sys.Audit`. */
export const toSeeAllGuests = { 'VM.Audit': '/vms', 'Sys.Audit': '/' };

/** Returns a warning with the risk `unchecked`, and adds it to `api.unchecked`. */
export function notChecked(
  api: ClusterApi,
  { code, finding, text, needs, deletesNothing }: HiddenFact,
): CheckResult {
  const privileges = Object.entries(needs)
    .map(([privilege, path]) => messages.privilegeOnPath({ privilege, path }))
    .join(', ');
  const explained = explain(
    deletesNothing ? finding : asRisk('unchecked', finding),
    joinSentences(text, messages.checkNeeds({ privileges })),
  );
  api.unchecked?.push(explained);
  return warning(code, explained);
}

/** Like {@link notChecked}, for a rule that returns only refusals. */
export function reportUnchecked(api: ClusterApi, fact: HiddenFact): null {
  notChecked(api, fact);
  return null;
}
