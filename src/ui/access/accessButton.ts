import type { AccessNeed } from '../../contract/access/clusterAccess.ts';
import { type AccessLevel, broadPrivileges } from '../../contract/config/accessLevels.ts';
import type { PlanFinding } from '../../contract/intent/plan.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { rightsMessages } from './rightsMessages.ts';

/** Returns the button that offers the rights for a need in a record's cluster. */
export function accessButton(id: string, need: AccessNeed): ActionButton {
  return { label: rightsMessages.getAccess(), action: { kind: 'getAccess', id, need } };
}

/** Returns the link that offers the privileges to list a cluster's backups. */
export function backupAccessLink(clusterId: string): Span {
  const { label, action } = accessButton(clusterId, 'backups');
  return { link: label, accessibleLabel: rightsMessages.listingBackups(), action };
}

/** Returns the lowest level that has the rights that these findings lack, or `null` if they lack none. */
export function levelFor(findings: readonly PlanFinding[]): AccessLevel | null {
  const lacking = findings.filter(
    ({ code }) => code === 'token_lacks_privilege' || code === 'permission_missing',
  );
  if (lacking.length === 0) return null;
  return lacking.some(({ privilege }) => broadPrivileges.includes(privilege?.name ?? ''))
    ? 'full'
    : 'operate';
}
