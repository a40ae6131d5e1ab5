import type { PageHead } from '../../contract/page.ts';
import type { PageType } from '../host/pageTypes.ts';
import { commandMessages as messages } from './commandMessages.ts';

/** The name of the input that the navigation row sends. Its value is a page type. */
export const navigationInput = 'navigation';

const destinations: readonly (readonly [type: PageType, label: string, command: string])[] = [
  ['proxbox.overview', messages.overviewLink(), 'proxbox.showOverview'],
  ['proxbox.alarms', messages.alarmsLink(), 'proxbox.showAlarms'],
  ['proxbox.guests', messages.guestsLink(), 'proxbox.showGuests'],
  ['proxbox.capacity', messages.capacityLink(), 'proxbox.cluster.capacity'],
  ['proxbox.updates', messages.updatesLink(), 'proxbox.showUpdates'],
  ['proxbox.timeline', messages.timelineLink(), 'proxbox.cluster.timeline'],
  ['proxbox.tasks', messages.failedTasksLink(), 'proxbox.cluster.failedTasks'],
];

/** Returns the navigation row for a page of this type. */
export function navigationRow(current: string): NonNullable<PageHead['navigation']> {
  return destinations.map(([type, label]) => ({
    label,
    isCurrent: type === current,
    action: { kind: 'input', name: navigationInput, value: type },
  }));
}

/** Returns the command that opens a page of the navigation row. */
export function navigationCommand(target: string): string | undefined {
  return destinations.find(([type]) => type === target)?.[2];
}
