import { randomUUID } from 'node:crypto';
import type { AccessNeed, RightsCheck } from '../../../../contract/access/clusterAccess.ts';
import { accessLevelMessages } from '../../../../contract/config/accessLevelMessages.ts';
import {
  accessLevels,
  chosenFeatures,
  type FeatureName,
  featureNames,
  featureOfOperation,
  levelOfFeature,
  privilegeNames,
  type Rights,
  rightsOfFeatures,
  rightsOfOperation,
} from '../../../../contract/config/accessLevels.ts';
import { dedicatedTokenId, grantCommands, setupBlock } from '../../../../contract/config/pveumCommands.ts';
import { type Permission, permissionSchema } from '../../../../contract/intent/permissions.ts';
import type { RequiredPrivilege } from '../../../../contract/operate/operationDeclaration.ts';
import { isOperationName } from '../../../../contract/operate/operations.ts';
import type { ClusterProbe } from '../cluster/clusterProbe.ts';
import { findUnmetPrivileges, isLimitedToSome, type TokenFacts } from './tokenPrivileges.ts';

/** Finds everything that an action lacks at once: privileges, permissions and write access. */

/** The caller's situation in one cluster. */
export interface AccessFacts {
  /** `null` if Proxmox did not report the privileges. */
  readonly token: TokenFacts | null;
  readonly tokenIds: readonly string[];
  /** Such a token is limited on purpose, and its owner is not `root`. */
  readonly onlyMyGuests: boolean;
  readonly isWritable: boolean;
  has(permission: Permission): boolean;
}

/** A recovery also recreates the lost guests' HA resources and backup jobs. */
const recoveryFeatures: readonly FeatureName[] = ['recovery', 'guests', 'nodes', 'jobs'];

/** Reads what Proxmox reports about a cluster's token. */
export async function readTokenFacts(probe: ClusterProbe): Promise<TokenFacts | null> {
  const [granted, majorVersion] = await Promise.all([probe.privileges(), probe.majorVersion()]);
  return granted && { granted, majorVersion };
}

/** Checks a need. It reports a privilege only if the token has it for no object, and so never refuses needlessly. */
export function checkAccess(name: AccessNeed, facts: AccessFacts): RightsCheck {
  const { token } = facts;
  const { features, privileges, permissions, isPartial } = resolveNeed(name);
  const unmet = token === null ? [] : findUnmetPrivileges(privileges, token);
  const mayWork = isPartial && token !== null && !lacksAll(privileges, token);
  const missingPrivileges = mayWork ? [] : privilegeNames(unmet);
  const missingPermissions = permissions.filter((permission) => !facts.has(permission));
  const needsWriteAccess = !facts.isWritable && features.length > 0 && permissions.length > 0;
  const check = { name, missingPrivileges, missingPermissions, needsWriteAccess, grant: null };
  if (token !== null && missingPrivileges.length > 0)
    return {
      ...check,
      state: 'unavailable',
      grant: facts.onlyMyGuests ? null : planGrant(features, missingPrivileges, token, facts.tokenIds),
    };
  if (needsWriteAccess || missingPermissions.length > 0) return { ...check, state: 'unavailable' };
  if (token === null) return { ...check, state: 'unknown' };
  return { ...check, state: isLimitedToSome(privileges, token) ? 'limited' : 'available' };
}

/** With `isPartial`, the action needs only some of the privileges. */
function resolveNeed(
  name: AccessNeed,
): Rights & { readonly features: readonly FeatureName[]; readonly isPartial?: true } {
  if (isOperationName(name)) return { ...rightsOfOperation(name), features: [featureOfOperation(name)] };
  const permission = permissionSchema.safeParse(name).data;
  if (permission !== undefined) {
    const features = featureNames
      .filter((each) => rightsOfFeatures([each]).permissions.includes(permission))
      .slice(0, 1);
    return { ...rightsOfFeatures(features), features, permissions: [permission], isPartial: true };
  }
  const level = accessLevels.find((each) => each === name);
  const named = name === 'recovery' ? recoveryFeatures : featureNames.filter((each) => each === name);
  const features = level === undefined ? named : chosenFeatures({ level, readsLogs: false });
  return { ...rightsOfFeatures(features), features };
}

function lacksAll(required: readonly RequiredPrivilege[], token: TokenFacts): boolean {
  return required.every((each) => findUnmetPrivileges([each], token).length > 0);
}

/** Covers whole features, and for a first change all of `operate`, so that the next action needs no further root shell. */
function planGrant(
  needed: readonly FeatureName[],
  missing: readonly string[],
  token: TokenFacts,
  tokenIds: readonly string[],
): RightsCheck['grant'] {
  const missingFor = (features: readonly FeatureName[]): string[] =>
    privilegeNames(findUnmetPrivileges(rightsOfFeatures(features).privileges, token));
  const operating = chosenFeatures({ level: 'operate', readsLogs: false });
  const isFirstChange =
    rightsOfFeatures(needed).permissions.length > 0 &&
    lacksAll(rightsOfFeatures(['guests']).privileges, token);
  const added = missingFor(isFirstChange ? [...operating, ...needed] : needed);
  const commands = grantCommands(tokenIds, added);
  // A new token must not lose a feature that the current one has.
  const features =
    commands === null
      ? [...needed, ...featureNames.filter((each) => missingFor([each]).length === 0)]
      : needed;
  const level = accessLevels.findLast((each) => features.map(levelOfFeature).includes(each)) ?? 'watch';
  const readsLogs = features.includes('logs');
  const gained = commands === null ? missingFor(chosenFeatures({ level, readsLogs })) : added;
  return {
    commands:
      commands ?? setupBlock({ level, readsLogs, tokenId: dedicatedTokenId('aggregator', randomUUID()) }),
    createsToken: commands === null,
    furtherPrivileges: gained.filter((name) => !missing.includes(name)),
    risk:
      readsLogs && level === 'watch' ? accessLevelMessages.logsRisk() : accessLevelMessages[`${level}Risk`](),
  };
}
