import type { ApprovalsConfig } from '../../contract/config/aggregatorConfig.ts';
import { normalizeActorName } from '../store/accounts/actorNames.ts';
import { isUsable, type StoredKey } from '../store/accounts/keyRepository.ts';
import type { KeyIdentity } from './apiKeys.ts';

type Key = Pick<KeyIdentity, 'actor' | 'permissions'>;

/** Returns whether self-approval should be offered: it is not forbidden, and only one person can approve or administer. */
export function hasSingleUser(
  {
    approvals,
    oidc,
    apiKeys,
  }: { readonly approvals: ApprovalsConfig; readonly oidc: object | null; readonly apiKeys: readonly Key[] },
  stored: Iterable<StoredKey>,
  nowMs: number,
): boolean {
  if (approvals.strict || oidc !== null) return false;
  const people = [...apiKeys, ...[...stored].filter((key) => isUsable(key, nowMs))]
    .filter(
      ({ permissions }) =>
        permissions.includes('admin') || permissions.includes('authorize_deletion_request'),
    )
    .map(({ actor }) => normalizeActorName(actor));
  return new Set(people).size === 1;
}
