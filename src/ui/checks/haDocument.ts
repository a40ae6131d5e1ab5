import { plainText } from '../../base/text.ts';
import type { SectionName } from '../../contract/model/cluster.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import { explainMissingSection } from '../../ha/checks/notChecked.ts';
import { compareCodeUnits } from '../../ha/haRecords.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { reportedFailback } from '../../ha/prediction/reportedFailback.ts';
import { haDocumentMessages } from './haDocumentMessages.ts';

/** Renders a cluster's HA configuration as a read-only text document. */

/** Identifies a line of the document that a problem can point to. */
export type Anchor = 'cluster' | 'votes' | 'stack' | 'unmanaged' | `${'group' | 'rule' | 'sid'}:${string}`;

/** A cluster's HA configuration as plain text, in the format of Proxmox's configuration files. */
export interface HaDocument {
  readonly text: string;
  /** The zero-based line number of each anchor. */
  readonly lines: ReadonlyMap<Anchor, number>;
  /** Returns the text of a line, or an empty string if the line does not exist. */
  lineAt(line: number): string;
}

const maxValueLength = 500;
const notReported = haDocumentMessages.notReported();

/** Renders a cluster's HA configuration. The text contains no times, so it only changes when the configuration does. */
export function haDocument(snapshot: ClusterSnapshot, clusterName: string): HaDocument {
  const lines: string[] = [];
  const anchors = new Map<Anchor, number>();
  const add = (text: string, anchor?: Anchor): void => {
    // If two entries have the same name, the first one gets the anchor.
    if (anchor !== undefined && !anchors.has(anchor)) anchors.set(anchor, lines.length);
    lines.push(text);
  };
  const property = (key: string, value: string | number | boolean | null, anchor?: Anchor): void => {
    if (value === null || value === '') return;
    const text = typeof value === 'boolean' ? (value ? '1' : '0') : plainText(String(value), maxValueLength);
    add(`\t${key} ${text}`, anchor);
  };
  const block = (type: string, id: string, anchor: Anchor): void => {
    add('');
    add(`${type}: ${plainText(id, maxValueLength)}`, anchor);
  };

  add(`# ${haDocumentMessages.header({ cluster: plainText(clusterName, 100) })}`);
  writeCluster(snapshot, block, property);
  const heading = (title: string, section: SectionName, count: number): void => {
    const reason = explainMissingSection(section, snapshot.cluster.sections[section]);
    add('');
    if (reason !== null) add(`# ${haDocumentMessages.staleSection({ section: title, reason })}`);
    else add(`# ${count === 0 ? haDocumentMessages.emptySection({ section: title }) : title}`);
  };
  const { groups, rules, resources, cluster } = snapshot;
  if (cluster.placementModel !== 'rules' || groups.length > 0) {
    heading(haDocumentMessages.groups(), 'haGroups', groups.length);
    for (const group of sortByName(groups)) writeGroup(group, block, property);
  }
  if (cluster.placementModel !== 'groups' || rules.length > 0) {
    heading(haDocumentMessages.rules(), 'haRules', rules.length);
    for (const rule of sortByName(rules)) writeRule(rule, block, property);
  }
  heading(haDocumentMessages.resources(), 'haResources', resources.length);
  for (const resource of [...resources].sort((a, b) => compareByVmid(a, b)))
    writeResource(resource, groups, block, property);

  const unmanaged = snapshot.guests
    .filter(
      ({ status, template, haManaged }) => status === 'running' && !template && haManaged === 'notManaged',
    )
    .sort((a, b) => a.vmid - b.vmid);
  if (unmanaged.length > 0) {
    add('');
    add(`# ${haDocumentMessages.unmanagedGuests()}`, 'unmanaged');
    for (const guest of unmanaged) {
      const label = `${sidOf(guest)} ${plainText(guest.name ?? '', 60)}`;
      const line =
        guest.node === null
          ? haDocumentMessages.unmanagedGuestWithoutNode({ guest: label })
          : haDocumentMessages.unmanagedGuest({ guest: label, node: plainText(guest.node, 60) });
      add(`# ${line}`, `sid:${sidOf(guest)}`);
    }
  }
  return {
    text: `${lines.join('\n')}\n`,
    lines: anchors,
    lineAt: (line) => lines[line] ?? '',
  };
}

type WriteBlock = (type: string, id: string, anchor: Anchor) => void;
type WriteProperty = (key: string, value: string | number | boolean | null, anchor?: Anchor) => void;

function writeCluster({ cluster, nodes }: ClusterSnapshot, block: WriteBlock, property: WriteProperty): void {
  const { quorum, fencing } = cluster;
  block('cluster', cluster.name, 'cluster');
  property(
    'nodes',
    [...nodes]
      .map(({ name }) => name)
      .sort(compareCodeUnits)
      .join(','),
  );
  property('expected-votes', quorum.expectedVotes ?? notReported, 'votes');
  property('quorum-device', quorum.device.state === 'unknown' ? notReported : quorum.device.state);
  property(
    'ha-stack',
    [fencing.state === 'unknown' ? notReported : fencing.state, fencing.resourceMode ?? ''].join(' ').trim(),
    'stack',
  );
}

function writeGroup(group: HaGroup, block: WriteBlock, property: WriteProperty): void {
  block('group', group.name, `group:${group.name}`);
  property('nodes', nodesText(group.nodes));
  property('restricted', group.restricted ?? notReported);
  property('nofailback', group.nofailback ?? notReported);
  property('comment', group.comment);
}

function writeRule(rule: HaRule, block: WriteBlock, property: WriteProperty): void {
  const type = { nodeAffinity: 'node-affinity', resourceAffinity: 'resource-affinity', unknown: 'rule' }[
    rule.kind
  ];
  block(rule.rawType ?? type, rule.name, `rule:${rule.name}`);
  property('resources', rule.resources.join(','));
  if (rule.kind !== 'resourceAffinity') property('nodes', nodesText(rule.nodes));
  if (rule.kind !== 'nodeAffinity' || rule.affinity !== 'positive') property('affinity', rule.affinity);
  if (rule.kind === 'nodeAffinity') property('strict', rule.strict ?? notReported);
  if (rule.disabled !== false) property('disable', rule.disabled ?? notReported);
  property('comment', rule.comment);
}

function writeResource(
  resource: HaResource,
  groups: readonly HaGroup[],
  block: WriteBlock,
  property: WriteProperty,
): void {
  const colon = resource.sid.indexOf(':');
  block(resource.sid.slice(0, colon), resource.sid.slice(colon + 1), `sid:${resource.sid}`);
  property('name', resource.name);
  property('state', resource.requestState ?? notReported);
  property('group', resource.group);
  property('failback', reportedFailback(resource, groups) ?? notReported);
  property('max_restart', resource.maxRestart ?? notReported);
  property('max_relocate', resource.maxRelocate ?? notReported);
  property('node', resource.node ?? notReported);
  property('comment', resource.comment);
}

function nodesText(nodes: HaRule['nodes']): string {
  return nodes
    .map(({ name, priority }) => `${name}:${priority ?? haDocumentMessages.invalidPriority()}`)
    .join(',');
}

function sortByName<Item extends { readonly name: string }>(records: readonly Item[]): Item[] {
  return [...records].sort((a, b) => compareCodeUnits(a.name, b.name));
}

function compareByVmid(a: HaResource, b: HaResource): number {
  return (a.vmid ?? 0) - (b.vmid ?? 0) || compareCodeUnits(a.sid, b.sid);
}
