import { isRecord } from '../../base/parseJson.ts';
import { type ActualObject, type ActualObjects, fieldOf } from '../actual.ts';
import { clusterSite, memberSite } from '../desired/clusterSite.ts';
import { type DesiredObject, type DesiredObjects, isRef, type Ref } from '../desired/desired.ts';
import { netboxFindingMessages } from '../netboxFindingMessages.ts';
import type { Match } from './match.ts';
import type { Matching } from './matching.ts';

/** Finds the NetBox VLAN for a Proxmox VLAN tag. */

/** How closely a VLAN's scope matches a cluster, best first. */
const scopeRanks = { own: 0, broader: 1, unknown: 2, global: 3 } as const;
type ScopeMatch = keyof typeof scopeRanks;

/** A cluster's site and tenant in NetBox. Values are `null` if they are not set or not created yet. */
interface ClusterLocation {
  readonly site: number | null;
  readonly cluster: ActualObject | null;
  readonly tenant: unknown;
}

/**
 * Finds the NetBox VLAN for a VLAN tag. VIDs are not unique, so the cluster's site takes precedence, then its region,
 * then the global scope. NetBox accepts duplicates, so no VLAN is created if the match is ambiguous.
 */
export class VlanMatching {
  readonly #desired: DesiredObjects;
  readonly #actual: ActualObjects;
  readonly #matching: Matching;
  /** Keys of the VLANs that this plan creates, by site, tenant and VID. */
  readonly #created = new Map<string, string>();
  readonly #aliases = new Map<string, string>();

  constructor(desired: DesiredObjects, actual: ActualObjects, matching: Matching) {
    this.#desired = desired;
    this.#actual = actual;
    this.#matching = matching;
  }

  /** Searches for a VLAN. Clusters and devices must be matched first. */
  search(vlan: DesiredObject): Match {
    // The VLAN list is not requested if every interface already has its VLAN.
    if (!this.#actual.wasRequested('vlan')) return { state: 'deferred' };
    const vid = vlan.fields.vid?.value;
    const location = this.#locationOf(vlan);
    const candidates = this.#actual
      .all('vlan')
      .filter((object) => fieldOf(object, 'vid') === vid)
      .flatMap((object) => {
        const scopeMatch = this.#scopeMatchOf(object, location);
        const tenant = tenantRank(fieldOf(object, 'tenant'), location.tenant);
        return scopeMatch === null || tenant === null
          ? []
          : [{ object, scopeMatch, rank: scopeRanks[scopeMatch] * 3 + tenant }];
      })
      .sort((a, b) => a.rank - b.rank);
    const [best, next] = candidates;
    if (best === undefined) {
      const { site, tenant } = this.withSite(vlan).fields;
      const identityKey = JSON.stringify([site?.value, tenant?.value, vid]);
      this.#created.set(identityKey, this.#created.get(identityKey) ?? vlan.key);
      this.#aliases.set(vlan.key, this.#created.get(identityKey) ?? vlan.key);
      return { state: 'missing' };
    }
    if (best.scopeMatch !== 'unknown' && best.rank !== next?.rank)
      return { state: 'found', object: best.object, isAdopted: false };
    const format =
      best.scopeMatch === 'unknown'
        ? netboxFindingMessages.vlanScopeUnknown
        : netboxFindingMessages.vlanAmbiguous;
    return {
      state: 'blocked',
      reason: format.message({ vid: Number(vid) }),
    };
  }

  /** Returns the reference that interfaces use for a desired VLAN. Clusters in the same site share a new VLAN. */
  canonicalRef({ ref }: Ref): Ref {
    return { ref: this.#aliases.get(ref) ?? ref };
  }

  /** Returns a new VLAN in its cluster's site. For a cluster without a site it is global, as NetBox requires. */
  withSite(vlan: DesiredObject): DesiredObject {
    const { site } = this.#locationOf(vlan);
    const field = vlan.fields.site;
    if (field === undefined) return vlan;
    const isInSite = clusterSite(vlan.parent ?? '', this.#desired, this.#matching) !== null;
    const value = isInSite ? (site ?? field.value) : null;
    return { ...vlan, fields: { ...vlan.fields, site: { ...field, value } } };
  }

  #locationOf(vlan: DesiredObject): ClusterLocation {
    const match = this.#matching.get(vlan.parent ?? '');
    const cluster = match.state === 'found' ? match.object : null;
    const selected = memberSite(vlan.parent ?? '', this.#desired, this.#matching);
    const site = isRef(selected) ? this.#matching.idOf(selected.ref) : selected;
    const tenant = vlan.fields.tenant?.value ?? (cluster === null ? null : fieldOf(cluster, 'tenant'));
    return { site, cluster, tenant };
  }

  /** Returns `null` if the VLAN's scope excludes the cluster. */
  #scopeMatchOf(vlan: ActualObject, location: ClusterLocation): ScopeMatch | null {
    const site = fieldOf(vlan, 'site');
    if (site !== null) return site === location.site ? 'own' : null;
    const groupId = fieldOf(vlan, 'group');
    if (groupId === null) return 'global';
    const group = this.#actual.get('vlanGroup', Number(groupId));
    if (group === undefined) return 'unknown';
    const scope = fieldOf(group, 'scope_id');
    switch (fieldOf(group, 'scope_type')) {
      case null:
        return 'global';
      case 'dcim.site':
        return scope === location.site ? 'own' : null;
      case 'virtualization.cluster':
        return scope === location.cluster?.id ? 'own' : null;
      case 'virtualization.clustergroup':
        return location.cluster !== null && scope === fieldOf(location.cluster, 'group') ? 'broader' : null;
      case 'dcim.region':
        return this.#parentScopeMatch(location.site, 'region', scope);
      case 'dcim.sitegroup':
        return this.#parentScopeMatch(location.site, 'group', scope);
      default:
        return null;
    }
  }

  /**
   * Compares a scope with a site's region or site group. NetBox returns only the direct parent and its depth, so the
   * result is `unknown` if the scope could be a higher ancestor.
   */
  #parentScopeMatch(siteId: number | null, field: 'region' | 'group', scope: unknown): ScopeMatch | null {
    if (siteId === null) return null;
    const site = this.#actual.get('site', siteId);
    if (site === undefined) return 'unknown';
    const parentScope = site.row[field];
    if (!isRecord(parentScope)) return null;
    if (parentScope.id === scope) return 'broader';
    return Number(parentScope._depth) > 0 ? 'unknown' : null;
  }
}

/**
 * Ranks the cluster's tenant first, then no tenant. Another tenant is eligible only if the cluster has none;
 * otherwise the result is `null`.
 */
function tenantRank(vlanTenant: unknown, clusterTenant: unknown): number | null {
  if (vlanTenant === clusterTenant) return 0;
  if (vlanTenant === null) return 1;
  return clusterTenant === null ? 2 : null;
}
