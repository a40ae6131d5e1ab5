import { compareNatural } from '../../base/text.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import type { ChoicesBlock, PageHead, Span } from '../../contract/pages/page.ts';
import type { ActionButton, ActionMenu, Banner } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { nodeAlarmMessages } from '../../domain/alarms/rules/nodeAlarmMessages.ts';
import { failoverProgress } from '../../domain/effective/failoverProgress.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import { cephStateMessages } from '../../domain/states/cephStateMessages.ts';
import { withLabel } from '../../domain/states/states.ts';
import { clusterHealth } from '../../domain/summary/clusterHealth.ts';
import { clusterState } from '../../domain/summary/clusterState.ts';
import { monitorsNodes, offersCreation, offersHa, usesHa } from '../../domain/summary/fleetShape.ts';
import { alarmAnnouncement } from '../banners/alarmBanners.ts';
import { emptyConnectionBanners, pageBanners } from '../banners/pageBanners.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { haStackButtons } from '../operations/operationButtons.ts';
import { dropdown, pageButton, tabs } from '../pages/blocks.ts';
import { readOnlyState } from '../pages/readOnlyState.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { rollingBadge } from '../text/rollingProgress.ts';
import { updateMessages } from '../updates/updateMessages.ts';
import type { ClusterTab } from './clusterPageKey.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import type { ClusterView } from './clusterTabView.ts';
import { clusterTiles } from './clusterTiles.ts';
import { alarmKindsForBanner, clusterTabTones } from './tabTones.ts';

/** Builds the header of the cluster page, which is shown above every tab. */

/** The command for each control in the header. Each takes the cluster as its argument. */
export const headerCommands: ReadonlyMap<string, CommandId> = new Map<string, CommandId>([
  ['overview', 'proxbox.showOverview'],
  ['createVm', 'proxbox.guest.createVm'],
  ['createContainer', 'proxbox.guest.createContainer'],
  ['capacity', 'proxbox.cluster.capacity'],

  ['updates', 'proxbox.showUpdates'],
  ['copySummary', 'proxbox.cluster.copySummary'],
]);

const tabLabels: Readonly<Record<ClusterTab, string>> = {
  nodes: commonMessages.nodes(),
  guests: commonMessages.guests(),
  ha: messages.ha(),
  storage: commonMessages.storage(),
  backups: messages.backups(),
  tasks: messages.tasks(),
};

const createButtons = [
  pageButton('createVm', messages.createVm()),
  pageButton('createContainer', messages.createContainer()),
];

const breadcrumb = [pageButton('overview', messages.overview())];

/** Builds the title, actions, banners, summary strip and tabs. */
export function clusterHeader(model: FleetModel, view: ClusterView, tab: ClusterTab): PageHead {
  const { entry, context, nowMs } = view;
  const { id } = entry;
  const cluster = clusterDisplayName(model, entry);
  const alarms = model.alarms.forCluster(id);
  // The alarm of an unreachable cluster already shows the elapsed time.
  const isUnreachable = alarms.some(({ kind }) => kind === 'unreachable');
  const states = [
    healthState(model, entry, context),
    isUnreachable ? { ...context.freshness, sinceMs: null } : context.freshness,
  ];
  const banners = pageBanners(model, [entry], nowMs, null, false, alarmKindsForBanner(tab));
  return {
    tab: messages.tab({ cluster }),
    breadcrumb,
    title: cluster,
    subtitle: '',
    state: states
      .flatMap((state): Span[] => [{ state }, ' '])
      .concat(rollingBadge(entry), readOnlyState(model, id)),
    choices: clusterSwitcher(model, id),
    buttons:
      entry.record.mode === 'cluster' && monitorsNodes(entry)
        ? [{ label: clusterLabelMessages.whatIf(), isPrimary: true, action: { kind: 'whatIf', id } } as const]
        : [],
    menus: headerMenus(
      entry,
      usesHa(model, entry) || entry.record.fencing.state === 'disarmed' || tab === 'ha'
        ? haStackButtons(model, entry)
        : [],
    ),
    banners: tab === 'ha' ? withoutListedFacts(model, entry, banners) : banners,
    tiles: clusterTiles(model, view),
    tabs: tabs(
      tab,
      entry.record.onlyMyGuests
        ? { guests: tabLabels.guests }
        : { ...tabLabels, ha: tab === 'ha' || offersHa(model, entry) ? tabLabels.ha : null },
      clusterTabTones(model, view),
    ),
    record: id,
    menuTags: menuTags(model, id),
    summary: alarmAnnouncement(model, [entry]),
  };
}

/** Omits the explanation of a node's outage, because the HA tab lists what happens to each of its guests. */
function withoutListedFacts(
  model: FleetModel,
  entry: ClusterEntry,
  banners: readonly Banner[],
): readonly Banner[] {
  if (!usesHa(model, entry) || failoverProgress(model, entry).length === 0) return banners;
  const outages = model.alarms
    .forCluster(entry.id)
    .filter(({ kind, code }) => kind === 'nodeLost' && code !== nodeAlarmMessages.isolated.code);
  const isListed = ({ reason }: Banner): boolean => outages.some(({ explanation }) => explanation === reason);
  return banners.map((banner) => (isListed(banner) ? { ...banner, reason: null } : banner));
}

/** Builds the header for a cluster that is not loaded, as after a window reload. */
export function missingClusterHeader(model: FleetModel, clusterId: string): PageHead {
  return {
    tab: commonMessages.cluster(),
    breadcrumb,
    title: commonMessages.cluster(),
    subtitle: '',
    state: '',
    choices: clusterSwitcher(model, clusterId),
    buttons: [{ label: commonMessages.refresh(), action: { kind: 'refresh' } }],
    banners: emptyConnectionBanners(model),
    summary: messages.notLoaded(),
  };
}

/** Reduces the overall state to one word. Its explanation remains as the tooltip. */
export function healthState(
  model: FleetModel,
  { id, connection }: ClusterEntry,
  context: ClusterContext,
): StateView {
  const state = clusterState(model, context, id);
  const health = clusterHealth(model, id, context, state);
  // proxbox-api reports nothing about storage, Ceph or backups.
  if (health.tone === 'ok' && connection.connection.capabilities?.fleet === false)
    return withLabel(health, messages.quorumAndHaHealthy());
  return state.code === cephStateMessages.healthUnknown.code || state.tone === 'busy' ? state : health;
}

/** Returns the dropdown of clusters in the order of their names, unless there is no other cluster to select. */
function clusterSwitcher(model: FleetModel, selected: string): ChoicesBlock[] {
  const options = model
    .clusters()
    .map((entry) => ({ value: entry.id, label: clusterDisplayName(model, entry) }))
    .sort((a, b) => compareNatural(a.label, b.label));
  if (!options.some(({ value }) => value === selected)) options.unshift({ value: selected, label: '' });
  return options.length < 2 ? [] : [dropdown('cluster', commonMessages.cluster(), selected, options)];
}

function headerMenus(entry: ClusterEntry, haButtons: readonly ActionButton[]): ActionMenu[] {
  return [
    ...createMenus(entry),
    ...(haButtons.length === 0 ? [] : [{ label: messages.ha(), groups: [haButtons] }]),
    {
      label: messages.more(),
      groups: [
        [
          { label: messages.timeline(), action: { kind: 'timeline', id: entry.id } },
          ...(monitorsNodes(entry)
            ? [
                pageButton('capacity', messages.showCapacity()),
                pageButton('updates', updateMessages.showUpdates()),
              ]
            : []),
        ],
        [
          { label: messages.openInProxmox(), action: { kind: 'openInProxmox', id: entry.id } },
          pageButton('copySummary', messages.copySummary()),
        ],
      ],
    },
  ];
}

/** Returns the menu that creates guests, if the server can. */
export function createMenus(entry: ClusterEntry): ActionMenu[] {
  return entry.connection.connection.capabilities?.fleet === false || !offersCreation(entry)
    ? []
    : [
        {
          label: messages.create(),
          isInNavigation: true,
          groups: [createButtons, [{ label: messages.upload(), action: { kind: 'upload', id: entry.id } }]],
        },
      ];
}
