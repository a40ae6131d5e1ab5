import { plainText } from '../../base/text.ts';
import type { Grant } from '../../contract/access/grants.ts';
import { summarizeAsRoles } from '../../contract/access/roles.ts';
import { accessMessages } from './accessMessages.ts';

/** Describes permissions by their roles, such as "viewer; operator in prod". */
export function describeGrants(grants: readonly Grant[]): string {
  const parts = grants.map(({ permissions, clusters }) => {
    const roles = summarizeAsRoles(permissions).join(', ');
    return clusters === null
      ? roles
      : accessMessages.limitedRoles({ roles, clusters: plainText(clusters.join(', '), 200) });
  });
  return [...new Set(parts)].join('; ') || accessMessages.noRole();
}
