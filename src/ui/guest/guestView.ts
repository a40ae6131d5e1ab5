import { formatAge } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import { joinSentences } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { GuestDetail } from '../../contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import type { Banner, Fact } from '../../contract/pages/pageElements.ts';
import { errorBanner } from '../../domain/alarms/bannerBuilders.ts';
import { outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { parseFleetId, toFleetId } from '../../domain/model/fleetIds.ts';
import { failureState } from '../../domain/states/failureStates.ts';
import { isProblemTone, lastKnownState, notReportedState, withLabel } from '../../domain/states/states.ts';
import { isClustered, offersHa } from '../../domain/summary/fleetShape.ts';
import { nameText } from '../../domain/text/labels.ts';
import { pageBanners, sortBanners } from '../banners/pageBanners.ts';
import { readOnlyState } from '../pages/readOnlyState.ts';
import { PlacementCache } from '../prediction/placementCache.ts';
import { hasWebInterface } from '../proxmoxUrl.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { backupAdvice } from './backupAdvice.ts';
import { guestConfigPart, guestLoadPart, guestSnapshotsPart, guestTasksPart } from './guestDetailParts.ts';
import {
  backupFacts,
  backupsPart,
  currentReplicationJobs,
  emptyFactsResult,
  type FactsResult,
  networkFacts,
  replicationFacts,
} from './guestFactsPart.ts';
import { guestHaPart } from './guestHaPart.ts';
import { backupHeadline, mainAddress } from './guestHeaderFacts.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestDetailResult, GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';
import { slownessAnswer } from './guestSlowness.ts';
import { guestStatusPart } from './guestStatusPart.ts';

/** Assembles the view model of the guest page. */

/** Optional inputs in addition to the guest's details. */
export interface GuestExtras {
  /** Whether to explain the placement, which is expensive. */
  readonly shouldExplainPlacement?: boolean;
  readonly extraFacts?: FactsResult;
}

/**
 * Builds the view model for one guest. It remembers the guest's previous node, so that the page can report a
 * move.
 */
export class GuestView {
  readonly #model: FleetModel;
  readonly id: string;
  #node: string | null;
  #wasListed = false;
  readonly #placement: PlacementCache;
  #latestMove: { readonly from: string; readonly to: string; readonly atMs: number } | null = null;

  /** @param id the guest's record ID, `guest:<connection>.<cluster>/<vmid>` */
  constructor(model: FleetModel, id: string) {
    this.#model = model;
    this.#placement = new PlacementCache(model);
    this.id = id;
    this.#node = model.guest(id)?.node ?? null;
  }

  /** The connection, cluster key and VMID; `null` if the ID is not a guest's. */
  get address(): { readonly connectionId: string; readonly cluster: string; readonly vmid: number } | null {
    const parsed = parseFleetId(this.id);
    const match = /^guest:(.*)\/(\d+)$/su.exec(parsed?.recordId ?? '');
    if (parsed === null || match?.[1] === undefined || match[2] === undefined) return null;
    return { connectionId: parsed.connectionId, cluster: match[1], vmid: Number(match[2]) };
  }

  get clusterId(): string | null {
    const address = this.address;
    return address === null ? null : toFleetId(address.connectionId, `cluster:${address.cluster}`);
  }

  /** For example, "VM 105 (db-01)". */
  get title(): string {
    const guest = this.#model.guest(this.id);
    return guest === undefined ? guestTitle({ vmid: this.address?.vmid ?? '?' }) : guestTitle(guest);
  }

  /** Whether a model change can affect this page. */
  isAffectedBy(change: ModelChange): boolean {
    const { clusterId } = this;
    const resourceId = this.#model.resourceIdOf(this.id);
    return (
      this.#placement.invalidate(change) ||
      change.ticked ||
      change.changed.has(this.id) ||
      change.removed.has(this.id) ||
      (clusterId !== null && (change.changed.has(clusterId) || change.contexts.has(clusterId))) ||
      (resourceId !== undefined && change.changed.has(resourceId)) ||
      change.connections.has(this.address?.connectionId ?? '')
    );
  }

  build(
    result: GuestDetailResult,
    timeframe: LoadTimeframe,
    nowMs: number,
    { shouldExplainPlacement = false, extraFacts = emptyFactsResult }: GuestExtras = {},
  ): GuestPageModel {
    const detail = this.#detailOf(result);
    const { clusterId } = this;
    const entry = clusterId === null ? undefined : this.#model.clusterEntry(clusterId);
    const context = clusterId === null ? undefined : this.#model.context(clusterId, nowMs);
    const guest = this.#model.guest(this.id) ?? detail?.guest ?? null;
    this.#trackMove(guest?.node ?? null, nowMs);
    const input: GuestPageInput = { model: this.#model, entry, context, guest, detail, result, nowMs };
    const clockOffsetMs = entry === undefined ? 0 : this.#model.clockOffsetMs(entry.connection.id);
    const status = guestStatusPart(input);
    const ha = guestHaPart(input, clusterId, this.#model.resourceIdOf(this.id), extraFacts.backups.value);
    const withFreshness = (facts: readonly Fact[], error: FleetError | null): Fact[] =>
      status.isLastKnown
        ? facts.map(asLastKnown).map(withoutCause)
        : facts.map(error === null ? asCurrent : asLastKnown);
    const formatAgo = (seconds: number): string =>
      commonMessages.ago({ age: formatAge(nowMs - seconds * 1000 - clockOffsetMs) });
    return {
      id: this.id,
      // Include the cluster, because VMIDs and names are not unique across clusters.
      tab:
        entry === undefined
          ? this.title
          : guestPageMessages.tab({ guest: this.title, cluster: clusterDisplayName(this.#model, entry) }),
      header: {
        title: guest === null ? this.title : guestTitle(guest),
        freshness: context?.freshness ?? notReportedState(guestPageMessages.unknownCluster()),
        banners: banners(input, ha.failover),
      },
      breadcrumb: this.#breadcrumb(guest, entry),
      readOnly: readOnlyState(this.#model, this.id),
      lastMove: this.#lastMove(),
      ha: {
        ...ha,
        placement: shouldExplainPlacement ? this.#placementExplanation(clusterId) : null,
      },
      guest: status,
      network: withFreshness(networkFacts(extraFacts), extraFacts.facts.error),
      address: mainAddress(extraFacts),
      ...(entry?.record.onlyMyGuests
        ? { backupHeadline: null, backupFacts: [], replication: [], replicationJobs: [] }
        : {
            backupHeadline: backupHeadline(extraFacts, formatAgo),
            backupFacts: withFreshness(backupFacts(extraFacts, formatAgo), extraFacts.backups.error),
            replication: withFreshness(replicationFacts(extraFacts, formatAgo), extraFacts.facts.error),
            replicationJobs: currentReplicationJobs(extraFacts, formatAgo),
          }),
      backupAdvice: backupAdvice(input, extraFacts.backups.value),
      backups: backupsPart(extraFacts, clockOffsetMs),
      // A frozen guest is not slow.
      slowness: isProblemTone(status.state.tone) ? null : slownessAnswer(input),
      load: guestLoadPart(input, timeframe),
      snapshots: guestSnapshotsPart(input),
      tasks: guestTasksPart(input),
      config: guestConfigPart(input),
      offersHa: input.entry === undefined || offersHa(input.model, input.entry),
      isFound: guest !== null,
      openInProxmox:
        guest !== null && hasWebInterface(this.#model, this.id)
          ? { kind: 'openInProxmox', id: this.id }
          : null,
    };
  }

  #placementExplanation(clusterId: string | null): GuestPageModel['ha']['placement'] {
    const resourceId = this.#model.resourceIdOf(this.id);
    const resource = resourceId === undefined ? undefined : this.#model.resource(resourceId);
    if (clusterId === null || resource === undefined) return null;
    return this.#placement.explain(clusterId, resource.sid);
  }

  /** Ignores a late response that belongs to another guest, and one from before the guest was deleted. */
  #detailOf(result: GuestDetailResult): GuestDetail | null {
    const isListed = this.#model.guest(this.id) !== undefined;
    this.#wasListed ||= isListed;
    if (result.state === 'loading' || result.detail === null) return null;
    if (this.#wasListed && !isListed && result.detail.guest !== null) return null;
    const { address } = this;
    const { cluster, vmid } = result.detail;
    return address?.vmid === vmid && address.cluster === cluster ? result.detail : null;
  }

  #trackMove(node: string | null, nowMs: number): void {
    if (node === null || node === this.#node) return;
    if (this.#node !== null) this.#latestMove = { from: this.#node, to: node, atMs: nowMs };
    this.#node = node;
  }

  #breadcrumb(guest: Guest | null, entry: ClusterEntry | undefined): GuestPageModel['breadcrumb'] {
    if (entry === undefined) return [];
    const link = (id: string, name: string) => ({
      label: nameText(name),
      action: { kind: 'open', id } as const,
    });
    return [
      link(entry.id, clusterDisplayName(this.#model, entry)),
      ...(guest?.node == null || !isClustered(entry)
        ? []
        : [link(this.#model.nodeId(entry.id, guest.node), guest.node)]),
    ];
  }

  #lastMove(): Fact | null {
    if (this.#latestMove === null) return null;
    const { from, to, atMs } = this.#latestMove;
    return {
      label: guestPageMessages.lastMove(),
      value: guestPageMessages.moved({ from: nameText(from), to: nameText(to), time: formatTime(atMs) }),
    };
  }
}

function asCurrent(fact: Fact): Fact {
  return fact.state === undefined ? fact : { ...fact, state: withHealthyTone(fact.state) };
}

/** Marks a healthy fact as last known, so that it does not look current during an outage. Problems are unchanged. */
function asLastKnown(fact: Fact): Fact {
  if (fact.state?.tone !== 'neutral') return fact;
  const state = lastKnownState(withLabel(fact.state, fact.value));
  return { ...fact, value: state.label, state };
}

/** Replaces an error message with "Unknown" during an outage. The header and the tooltip still show the cause. */
function withoutCause(fact: Fact): Fact {
  return fact.state?.code === guestPageMessages.unavailable.code
    ? { ...fact, value: commonMessages.unknown() }
    : fact;
}

/** @param failover replaces the explanation of a node outage alarm, which is mostly about other guests */
function banners(input: GuestPageInput, failover: string): readonly Banner[] {
  const { entry, result, nowMs, model, guest } = input;
  if (entry === undefined) return [];
  const guestId = guest === null ? '' : model.guestId(entry.id, guest.vmid);
  const isNodeOffline = model.isOffline(entry.id, guest?.node ?? null);
  const outage = outagesWithoutQuorum(model, entry.id).get(guestId);
  // The alarm's own explanation is about all guests of the node or cluster.
  const list = pageBanners(model, [entry], nowMs, guestId).map((banner) => {
    if (banner.isOneLine !== true) return banner;
    if (outage !== undefined)
      return { ...banner, reason: null, nextStep: joinSentences(outage.explanation, banner.nextStep) };
    return isNodeOffline ? { ...banner, reason: failover, nextStep: null } : banner;
  });
  if (result.state === 'failed') {
    const { tone, icon } = failureState(result.error, null, nowMs);
    // A banner for an unreachable cluster or connection already covers this error.
    if (!list.some(({ id }) => /^(?:unreachable|connection) /.test(id))) {
      list.push(
        errorBanner(`guest/${result.error.code}`, result.error, tone, icon, {
          connection: entry.connection,
          clusterName: entry.record.name,
          retryAtMs: null,
          nowMs,
          dataLoadedAtMs:
            result.detail === null
              ? null
              : model.toLocalTime(entry.connection.id, result.detail.serverTimeMs),
        }),
      );
    }
  }
  return sortBanners(list);
}
