import { formatTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { GuestBackups } from '../../contract/model/guests/guestFacts.ts';
import type { HaResource, HaRule } from '../../contract/model/placement.ts';
import type { Cell, Fact, PageAction } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { chooseRecovery } from '../../domain/effective/chooseRecovery.ts';
import { displayedResourceState, displayedState } from '../../domain/effective/displayedState.ts';
import { outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { describeMissingSections, staleRecordScope } from '../../domain/model/missingSections.ts';
import { inactiveStatusOf } from '../../domain/states/guestStates.ts';
import { crmState, haResourceState, requestedStateOf } from '../../domain/states/haResourceStates.ts';
import { describeRule, ruleState } from '../../domain/states/placementStates.ts';
import { lastKnownState, notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { resourceConfigCells } from '../haStatus/resourceConfigCells.ts';
import { failoverPredictionText } from '../prediction/failoverPredictionText.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { notListedText } from './guestDetailParts.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';
import { forceQuorumAdvice, outageAdvice } from './outageAdvice.ts';

/** Builds the HA status and settings in the guest page's view model. */

/** The HA facts without the placement explanation, which is computed only on request. */
type HaPart = Omit<GuestPageModel['ha'], 'placement'>;

const managedStates = {
  yes: stateView(guestPageMessages.managed, 'unknown', 'question', guestPageMessages.haStatusUnavailable()),
  no: stateView(guestPageMessages.notManaged, 'off', 'dash', guestPageMessages.notManagedExplanation()),
  unknown: stateView(
    guestPageMessages.managementUnknown,
    'unknown',
    'question',
    guestPageMessages.managementUnknownExplanation(),
  ),
};

/**
 * Returns the HA facts. It distinguishes managed, not managed and unknown, and never treats missing data as not
 * managed.
 */
export function guestHaPart(
  input: GuestPageInput,
  clusterId: string | null,
  resourceId: string | undefined,
  backups: GuestBackups | null,
): HaPart {
  const { model, guest, detail, context, entry } = input;
  // The guest list is newer than the details, so it wins if it reports the guest as not managed.
  const detailResource = guest?.haManaged === 'notManaged' ? null : (detail?.resource ?? null);
  const resource = (resourceId === undefined ? undefined : model.resource(resourceId)) ?? detailResource;
  const clusterPage: PageAction = { kind: 'open', id: clusterId ?? 'all', tab: 'ha' };
  const clusterName =
    entry === undefined ? guestPageMessages.unnamedCluster() : clusterDisplayName(model, entry);
  const isStale =
    context === undefined ||
    context.staleReason !== null ||
    staleRecordScope('ha', context.cluster) !== 'none';
  const recovery =
    entry !== undefined && guest !== null && model.isOffline(entry.id, guest.node)
      ? chooseRecovery(model, entry, guest, backups)
      : null;
  const advice = recovery && outageAdvice(recovery, guest?.node ?? '');
  if (resource !== null) {
    const management = (isStale ? guestPageMessages.wasManagedOnCluster : guestPageMessages.managedOnCluster)(
      {
        cluster: clusterName,
      },
    );
    const outage =
      clusterId === null || resource.vmid === null
        ? undefined
        : outagesWithoutQuorum(model, clusterId).get(model.guestId(clusterId, resource.vmid));
    const failover =
      outage === undefined
        ? failoverFact(model, clusterId, resource, advice)
        : {
            label: guestPageMessages.failover(),
            value: joinSentences(
              outage.explanation,
              recovery && forceQuorumAdvice(recovery, guest?.node ?? ''),
            ),
          };
    return {
      managed: 'yes',
      summary: joinSentences(management, failover.value),
      failover: failover.value,
      ...resourceFacts(input, resource, isStale, failover),
      clusterPage,
    };
  }
  const withoutResource = (managed: HaPart['managed'], summary: string, list: Fact[] = []): HaPart => {
    const state = managedStates[managed];
    const keyFacts = [
      { label: commonMessages.state(), value: state.label, state },
      { label: guestPageMessages.failover(), value: summary },
    ];
    return { managed, summary, failover: summary, facts: list, keyFacts, clusterPage };
  };
  if (guest?.haManaged === 'managed') {
    return withoutResource(
      'yes',
      joinSentences(
        guestPageMessages.managedOnCluster({ cluster: clusterName }),
        guestPageMessages.haStatusUnavailable(),
      ),
      [
        {
          label: commonMessages.state(),
          value: commonMessages.unknown(),
          state: notReportedState(guestPageMessages.haStatusUnavailable()),
        },
        {
          label: guestPageMessages.crmState(),
          value: guest.haState === null ? commonMessages.unknown() : plainText(guest.haState, 60),
        },
        {
          label: commonMessages.node(),
          value: guest.node === null ? commonMessages.unknown() : nameText(guest.node),
        },
      ],
    );
  }
  const isUnmanaged = guest?.haManaged === 'notManaged';
  if (isUnmanaged && !isOutdated(context) && incompleteReason(context) === null) {
    const node = guest.node === null ? guestPageMessages.unnamedNode() : nameText(guest.node);
    const part = withoutResource(
      'no',
      advice ??
        (guest.status === 'stopped'
          ? guestPageMessages.unmanagedStopped()
          : guestPageMessages.unmanaged({ node })),
    );
    // The banner of the node's outage has the same advice.
    return advice !== null && context?.staleReason === null
      ? { ...part, keyFacts: part.keyFacts.slice(0, 1) }
      : part;
  }
  return withoutResource('unknown', unknownSummary(input, isUnmanaged));
}

/**
 * Whether the cluster's data is stale or missing, in which case the guest may have been added to HA in the meantime.
 */
function isOutdated(context: ClusterContext | undefined): boolean {
  return context === undefined || context.staleReason === 'stale' || context.staleReason === 'neverLoaded';
}

/** Returns why the HA resource list may be incomplete; `null` if it was loaded in full. */
function incompleteReason(context: ClusterContext | undefined): string | null {
  return context === undefined
    ? null
    : (describeMissingSections(context.cluster, ['haStatus', 'haResources'])[0] ?? null);
}

/** @param advice how to recover the guest without HA; `null` while its node is online */
function failoverFact(
  model: FleetModel,
  clusterId: string | null,
  resource: HaResource,
  advice: string | null,
): Fact {
  const label = guestPageMessages.failover();
  if (advice !== null && requestedStateOf(resource) === 'ignored') return { label, value: advice };
  const requested = requestedStateText(resource);
  if (requested !== null) return { label, value: requested };
  const { text, staysDown } = failoverPredictionText(model, clusterId, resource);
  return staysDown
    ? { label, value: text, state: stateView(guestPageMessages.noFailover, 'warn', 'warning', text) }
    : { label, value: text };
}

/** Explains a requested state in which HA does not restart the guest; `null` for any other. */
function requestedStateText(resource: HaResource): string | null {
  const node = resource.node === null ? guestPageMessages.unnamedNode() : nameText(resource.node);
  switch (requestedStateOf(resource)) {
    case 'ignored':
      return guestPageMessages.requestedIgnored();
    case 'disabled':
      return guestPageMessages.requestedDisabled({ node });
    case 'stopped':
      return guestPageMessages.requestedStopped({ node });
    default:
      return null;
  }
}

function unknownSummary(input: GuestPageInput, isUnmanaged: boolean): string {
  const readAtMs = input.context?.readAtMs ?? null;
  return joinSentences(
    guestPageMessages.managementUnknownExplanation(),
    unknownReason(input),
    isUnmanaged && readAtMs !== null ? guestPageMessages.wasUnmanaged({ time: formatTime(readAtMs) }) : null,
    guestPageMessages.recoveryUnknown(),
  );
}

function unknownReason({ context, detail, result, guest, entry }: GuestPageInput): string {
  if (result.state === 'failed') return explainFleetError(result.error, { connectionName: '' }).summary;
  if (detail?.haError) return explainFleetError(detail.haError, proxmoxErrorContext).summary;
  if (isOutdated(context)) return guestPageMessages.clusterUnreachable();
  return (
    incompleteReason(context) ??
    (guest === null ? notListedText(entry) : guestPageMessages.managementNotReported())
  );
}

function resourceFacts(
  input: GuestPageInput,
  resource: HaResource,
  isStale: boolean,
  failover: Fact,
): Pick<HaPart, 'facts' | 'keyFacts'> {
  const { model, entry, nowMs } = input;
  const clockOffsetMs = entry === undefined ? 0 : model.clockOffsetMs(entry.connection.id);
  const markStale = (state: StateView): StateView =>
    isStale ? lastKnownState(state) : withHealthyTone(state);
  const isNodeOffline = entry !== undefined && model.isOffline(entry.id, resource.node);
  const nodeShutdown = entry === undefined ? null : model.shutdownMode(entry.id, resource.node);
  const inactiveStatus = inactiveStatusOf(input.guest);
  const reported = markStale(
    haResourceState(resource, {
      nowMs,
      clockOffsetMs,
      isNodeOffline,
      nodeShutdown,
      inactiveStatus,
      isHeld: input.guest?.lock != null,
    }),
  );
  const state = entry === undefined ? reported : displayedResourceState(model, entry.id, resource, reported);
  const crm = markStale(crmState(resource, { nowMs }));
  const { requestState, maxRestart, maxRelocate, failback } = resourceConfigCells(
    model,
    entry?.id ?? null,
    resource,
  );
  const stateFact = { label: commonMessages.state(), value: state.label, state };
  const placement = placementFacts(input, resource);
  const keyFacts = [
    stateFact,
    failover,
    ...placement,
    cellFact(guestPageMessages.maxRestart(), maxRestart),
    cellFact(guestPageMessages.maxRelocate(), maxRelocate),
  ];
  const allFacts: Fact[] = [
    stateFact,
    ...(crm.code === state.code
      ? []
      : [{ label: guestPageMessages.crmState(), value: crm.label, state: crm }]),
    cellFact(guestPageMessages.requestState(), requestState),
    {
      label: commonMessages.node(),
      value: resource.node === null ? commonMessages.unknown() : nameText(resource.node),
      ...(resource.node === null || entry === undefined
        ? {}
        : { action: { kind: 'open', id: model.nodeId(entry.id, resource.node) } as const }),
    },
    ...placement,
    cellFact(guestPageMessages.maxRestart(), maxRestart),
    cellFact(guestPageMessages.maxRelocate(), maxRelocate),
    cellFact(guestPageMessages.failback(), failback),
    ...(resource.comment === null
      ? []
      : [{ label: commonMessages.comment(), value: plainText(resource.comment) }]),
  ];
  return { facts: allFacts, keyFacts };
}

/** Returns the group on Proxmox VE 8, the rules on Proxmox VE 9, and both during the migration to rules. */
function placementFacts(input: GuestPageInput, resource: HaResource): Fact[] {
  const { model, entry, detail } = input;
  const placementModel = entry?.record.placementModel ?? 'unknown';
  const sections = entry?.record.sections;
  const list: Fact[] = [];
  const usesGroups = placementModel === 'groups' || placementModel === 'both' || resource.group !== null;
  if (usesGroups) {
    const emptyText =
      sections?.haResources.state === 'read' ? commonMessages.none() : commonMessages.unknown();
    list.push({
      label: guestPageMessages.group(),
      value: resource.group === null ? emptyText : nameText(resource.group),
    });
  }
  if (placementModel === 'groups') return list;
  const modelRules = entry === undefined ? [] : model.rulesReferencing(entry.id, resource.sid);
  const rules: readonly HaRule[] = modelRules.length > 0 ? modelRules : (detail?.rules ?? []);
  const state = sections?.haRules.state;
  const emptyText =
    state === 'read'
      ? commonMessages.none()
      : state === 'unsupported'
        ? guestPageMessages.notSupported()
        : commonMessages.unknown();
  if (rules.length === 0) return [...list, { label: guestPageMessages.rules(), value: emptyText }];
  return [
    ...list,
    ...rules.map((rule, index): Fact => {
      const healthState = entry === undefined ? undefined : displayedState(model, toRuleId(entry, rule.name));
      const state = healthState ?? ruleState(rule);
      return {
        label: index === 0 ? guestPageMessages.rules() : '',
        value: `${nameText(rule.name)} (${state.label})`,
        state,
        hint: describeRule(rule),
        ...(entry === undefined ? {} : { action: { kind: 'open', id: entry.id, tab: 'ha' } }),
      };
    }),
  ];
}

function toRuleId(entry: ClusterEntry, name: string): string {
  return `rule:${entry.id.slice('cluster:'.length)}/${name}`;
}

function cellFact(label: string, { text, hint }: Cell): Fact {
  return { label, value: text, ...(hint === undefined ? {} : { hint }) };
}
