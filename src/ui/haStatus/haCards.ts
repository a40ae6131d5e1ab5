import { plural } from '../../base/format.ts';
import type { Card, Fact } from '../../contract/panels.ts';
import { type StateView, type Tone, toneRank } from '../../contract/stateView.ts';
import { newsText } from '../../domain/alarms/alarmText.ts';
import { clusterCapacity, cpuText, roomText } from '../../domain/fleet/clusterCapacity.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { MemberKind, Tally } from '../../domain/model/judgement.ts';
import { tlsState } from '../../domain/states/freshnessStates.ts';
import { schedulerText } from '../../domain/states/haStackStates.ts';
import { modeBadge, voteFigures } from '../../domain/states/quorumStates.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { type Survival, unknownSurvivalBadge } from '../../domain/states/survival.ts';
import { nameText } from '../../domain/text/labels.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { clusterState } from '../quorum/clusterState.ts';
import { minorityNodes } from '../quorum/minorityNodes.ts';
import { toneIcons } from '../text/rowWords.ts';

/** A card with a headline. */
export interface ClusterCard extends Card {
  readonly state: StateView;
}

/** Cards of one cluster. */
export interface CardGroup {
  readonly clusterId: string;
  readonly name: string;
  /** Mode badge: Cluster, Standalone, Undefined. */
  readonly mode: { readonly label: string; readonly tone: Tone };
  readonly cards: readonly ClusterCard[];
}

/** The cards of one cluster, what an operator asks first before the rest. */
export function cardGroup(
  model: FleetModel,
  entry: ClusterEntry,
  context: ClusterContext,
  nowMs: number,
): CardGroup {
  return {
    clusterId: entry.id,
    name: clusterDisplayName(model, entry),
    mode: modeBadge(entry.record.mode),
    cards: [
      quorumCard(context),
      attentionCard(model, entry, context, nowMs),
      ...(entry.record.mode === 'cluster' ? [survivalCard(context, entry.id, model.survival(entry.id))] : []),
      stackCard(model, entry, context),
      managerCard(context),
      clusterCard(model, entry, context),
    ],
  };
}

const rowCards: readonly string[] = ['quorum', 'attention', 'survival', 'stack'];

/** The cards of one cluster among others: one row of headlines, and what needs attention. */
export function cardRow(group: CardGroup): CardGroup {
  return {
    ...group,
    cards: group.cards
      .filter(({ id }) => rowCards.includes(id))
      .map(({ id, title, state, facts }) => ({
        id,
        title,
        state: { ...state, nextStep: null },
        facts: id === 'attention' ? facts : [],
      })),
  };
}

function clusterCard(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard {
  const { record, connection } = entry;
  const { cpu, memory, storage } = clusterCapacity(model, entry.id);
  const answering = record.endpoints.find(({ state }) => state === 'answering');
  const by = answering === undefined ? null : (answering.node ?? answering.url);
  const mode = modeBadge(record.mode);
  const transport = connection.tls ?? answering?.tls ?? null;
  return {
    id: 'cluster',
    title: 'Cluster',
    state: versionState(record.pveVersion),
    facts: [
      {
        label: 'Mode',
        value: mode.label,
        state: stateView(mode.label, mode.tone, 'server', 'As its nodes report it.'),
      },
      { label: 'Nodes', value: nodesText(model, entry.id, context) },
      fact('CPU', cpuText(cpu)),
      fact('Memory', roomText(memory)),
      fact('Storage for guests', roomText(storage)),
      fact('Connection', nameText(connection.name)),
      transport === null || transport === 'unknown'
        ? fact('Transport', null)
        : { label: 'Transport', value: tlsState(transport).label, state: tlsState(transport) },
      // The node that tells of quorum stands on the card of quorum.
      ...(by === null || by === record.quorum.answeringNode ? [] : [fact('Answered by', by)]),
      ...netboxFacts(model, entry.id),
    ],
  };
}

function versionState(version: string | null): StateView {
  return version === null
    ? notReportedState('Which version of Proxmox VE it runs is not reported.')
    : stateView(`Proxmox VE ${nameText(version)}`, 'calm', 'server', 'What its nodes run.');
}

function quorumCard(context: ClusterContext): ClusterCard {
  const { quorum } = context.cluster;
  if (quorum.state === 'standalone')
    return { id: 'quorum', title: 'Quorum', state: context.quorum, facts: [] };
  return {
    id: 'quorum',
    title: 'Quorum',
    // Where quorum is not reported to be there, a banner says how many votes there are and what to do.
    state:
      quorum.state === 'quorate'
        ? context.quorum
        : { ...context.quorum, label: context.quorum.label.replace(/ \d.*/, ''), nextStep: null },
    facts: [
      {
        label: 'Votes',
        value: voteFigures(quorum),
        ...(quorum.approximate && quorum.votes !== null
          ? { hint: 'Calculated from configuration and membership; Proxmox reports no votes.' }
          : {}),
      },
      { label: 'Quorum device', value: context.device.label, state: context.device },
      {
        label: 'Seen by',
        value: quorum.answeringNode === null ? 'not reported' : nameText(quorum.answeringNode),
      },
      ...quorum.views
        .filter(() => quorum.state === 'split')
        .map(({ node, endpoint, quorate }) => ({
          label: `View of ${nameText(node ?? endpoint)}`,
          value: quorate === null ? 'not reported' : quorate ? 'quorate' : 'no quorum',
        })),
    ],
  };
}

/** Whether any one node may fail, and what would stay down if the worst one did. */
function survivalCard({ lastKnown }: ClusterContext, clusterId: string, survival?: Survival): ClusterCard {
  const unforeseen =
    lastKnown === null
      ? stateView('checking', 'busy', 'sync', 'Being calculated.')
      : stateView(unknownSurvivalBadge, 'unknown', 'question', 'Nothing can be predicted from old data.');
  return {
    id: 'survival',
    title: 'If a node fails',
    // The button says what to do next.
    state: survival === undefined ? unforeseen : { ...survival, label: survival.badge, nextStep: null },
    facts: (lastKnown === null ? whySurvival(survival) : [unforeseen.explanation]).map((value) => ({
      label: '',
      value,
    })),
    buttons: [{ label: 'What If…', action: { kind: 'whatIf', id: clusterId } }],
  };
}

/** What would stay down, or what is not known; a sentence each. */
function whySurvival(survival: Survival | undefined): readonly string[] {
  if (survival === undefined) return [];
  return survival.tone === 'unknown' ? [survival.explanation] : survival.stranded;
}

/** How HA compares nodes, in words. */
export const schedulerWords = {
  basic: 'by count of HA resources',
  static: 'by static load',
  dynamic: 'by dynamic load',
  unknown: 'not reported',
} as const;

function managerCard(context: ClusterContext): ClusterCard {
  const { master } = context.cluster;
  const used = master.state === 'active' || master.state === 'silent' || master.state === 'clockDrift';
  return {
    id: 'manager',
    title: 'Manager',
    state: { ...context.master, label: context.master.label.replace(schedulerText(master), '') },
    facts: used ? [{ label: 'Placement', value: schedulerWords[master.scheduler] }] : [],
  };
}

function stackCard(model: FleetModel, entry: ClusterEntry, context: ClusterContext): ClusterCard {
  const { tallies } = model.index(entry.id);
  const { sections } = entry.record;
  const count = (kind: MemberKind, section: keyof typeof sections): string => {
    const { state, droppedRows } = sections[section];
    const { total } = tallies[kind];
    if (total === 0 && state !== 'read') return state === 'notOffered' ? 'not offered' : 'not reported';
    if (total === 0 && droppedRows > 0) return 'not reported';
    if (state === 'failed') return `${total}, last known`;
    return `${tallyText(tallies[kind], context)}${droppedRows > 0 ? ` · ${droppedRows} not understood` : ''}`;
  };
  const facts: Fact[] = [{ label: 'HA resources', value: count('ha', 'haResources') }];
  const { placementModel } = entry.record;
  if (placementModel !== 'rules') {
    if (placementModel === 'groups' || placementModel === 'both')
      facts.push({ label: 'Groups', value: count('group', 'haGroups') });
  }
  if (placementModel !== 'groups') facts.push({ label: 'Rules', value: count('rule', 'haRules') });
  const hasAlarm = model.alarms.of(entry.id).some(({ kind }) => kind === 'haOff');
  const state = hasAlarm ? { ...context.fencing, sinceMs: null, nextStep: null } : context.fencing;
  return { id: 'stack', title: 'HA stack', state, facts };
}

/** What is wrong with a cluster among others, the loudest first. */
function attentionCard(
  model: FleetModel,
  entry: ClusterEntry,
  context: ClusterContext,
  nowMs: number,
): ClusterCard {
  const title = 'Needs attention';
  const alarms = model.alarms.of(entry.id);
  const [worst] = alarms;
  const own = clusterState(model, context, entry.id);
  if (worst === undefined) {
    const state =
      own.tone === 'unknown'
        ? stateView('not known', 'unknown', 'question', own.explanation, own.nextStep)
        : stateView('nothing', 'ok', 'pass', 'No node, HA resource, rule or guest needs attention.');
    return { id: 'attention', title, state, facts: [] };
  }
  return {
    id: 'attention',
    title,
    state: stateView(plural(alarms.length, 'alarm'), worst.tone, toneIcons[worst.tone], own.explanation),
    facts: alarms.slice(0, 4).map((alarm) => ({ label: '', value: newsText(alarm, nowMs) })),
  };
}

/** "5 · 1 lost"; without quorum, as the answering node sees them. */
export function nodesText(model: FleetModel, clusterId: string, context: ClusterContext): string {
  const minority = minorityNodes(model, clusterId);
  return minority === null
    ? tallyText(model.index(clusterId).tallies.node, context)
    : tallyText(minority, { lastKnown: null });
}

/** "48 · 1 error · 2 moving"; only the total while the rows are memories. */
export function tallyText(tally: Tally, context: Pick<ClusterContext, 'lastKnown'>): string {
  if (context.lastKnown !== null) return `${tally.total}, last known`;
  const mentioned = tally.buckets
    .filter(({ tone }) => toneRank[tone] >= toneRank.busy)
    .slice(0, 3)
    .map(({ word, count }) => `${count} ${word}`);
  return [String(tally.total), ...mentioned].join(' · ');
}

function fact(label: string, value: string | null): Fact {
  return { label, value: value === null ? 'not reported' : nameText(value) };
}

/** The worst of several freshness states, for the chip of a page over all clusters. */
export function worstFreshness(states: readonly StateView[]): StateView {
  const [first, ...rest] = states;
  if (first === undefined)
    return stateView('never read', 'unknown', 'circle-large-outline', 'Nothing has been read here yet.');
  return rest.reduce((worst, state) => {
    const byTone = toneRank[state.tone] - toneRank[worst.tone];
    if (byTone !== 0) return byTone > 0 ? state : worst;
    return (state.sinceMs ?? Number.POSITIVE_INFINITY) < (worst.sinceMs ?? Number.POSITIVE_INFINITY)
      ? state
      : worst;
  }, first);
}
