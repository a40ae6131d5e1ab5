import type { CommandId } from '../../contract/commandIds.ts';
import { navigationInput } from '../../contract/pages/navigationInputs.ts';
import type { PageHead } from '../../contract/pages/page.ts';
import { isSingleHost, showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { activityMessages } from '../activity/activityMessages.ts';
import { pendingDecisionCount } from '../approvals/approvalRequestRows.ts';
import { listsApprovals } from '../changes/listsApprovals.ts';
import type { PageType } from '../host/pageTypes.ts';
import { commandMessages as messages } from './commandMessages.ts';
import type { FlowContext } from './flowContext.ts';

/** A page without a command has no parameters, and is listed only while there are approval requests. */
const destinations: readonly (readonly [type: PageType, label: string, command?: CommandId])[] = [
  ['proxbox.overview', messages.overviewLink(), 'proxbox.showOverview'],
  ['proxbox.alarms', messages.alarmsLink(), 'proxbox.showAlarms'],
  ['proxbox.guests', messages.guestsLink(), 'proxbox.showGuests'],
  ['proxbox.approvalList', activityMessages.approvalsTitle()],
  ['proxbox.backups', messages.backupsLink(), 'proxbox.showBackups'],
  ['proxbox.capacity', messages.capacityLink(), 'proxbox.cluster.capacity'],
  ['proxbox.updates', messages.updatesLink(), 'proxbox.showUpdates'],
  ['proxbox.timeline', messages.historyLink(), 'proxbox.cluster.timeline'],
];

const pagesAboutNodes: readonly PageType[] = ['proxbox.backups', 'proxbox.capacity', 'proxbox.updates'];

/** The Overview of one host lists its alarms and guests, and has a button for its updates. */
const pagesInOverview: readonly PageType[] = ['proxbox.alarms', 'proxbox.guests', 'proxbox.updates'];

/** A page about the whole fleet. `count` is the number of things on it that wait for the user. */
export interface Destination {
  readonly type: PageType;
  readonly label: string;
  readonly count: number;
}

/** Lists the pages that every page links to. */
export function navigationDestinations({ model, poller }: FlowContext): Destination[] {
  if (model.connections.length === 0) return [];
  const count = pendingDecisionCount(poller.snapshots);
  const hasRequests = listsApprovals(poller.snapshots);
  const hasNodes = !showsOnlyGuests(model.clusters());
  return destinations
    .filter(([, , command]) => command !== undefined || hasRequests)
    .filter(([type]) => hasNodes || !pagesAboutNodes.includes(type))
    .filter(([type]) => !isSingleHost(model) || !pagesInOverview.includes(type))
    .map(([type, label]) => ({ type, label, count: type === 'proxbox.approvalList' ? count : 0 }));
}

/** Returns the navigation row for a page of this type. Plans, forms and runs have none. */
export function navigationRow(context: FlowContext, current: string): NonNullable<PageHead['navigation']> {
  if (current === 'proxbox.plan') return [];
  return navigationDestinations(context).map(({ type, label, count }) => ({
    label: count > 0 ? `${label} (${count})` : label,
    isCurrent: type === current,
    action: { kind: 'input', name: navigationInput, value: type },
  }));
}

/** Opens a page of the navigation row. */
export async function navigate({ host }: FlowContext, target: string): Promise<void> {
  const [type, , command] = destinations.find(([candidate]) => candidate === target) ?? [];
  if (command !== undefined) await host.runCommand(command);
  else if (type !== undefined) await host.openPage(type, '');
}
