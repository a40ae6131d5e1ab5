import { guestLabel } from '../../contract/guestName.ts';
import {
  type GuestObstacle,
  obstaclesByGuest,
  type StartObstacle,
} from '../../contract/model/guests/startObstacle.ts';
import { about, type ExplainedFinding, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import { describeObstacle } from './checkObstacles.ts';
import { obstacleMessages as messages } from './obstacleMessages.ts';

type NamedGuest = Parameters<typeof guestLabel>[0] & { readonly vmid: number };

/** Returns the warning for stopping a running guest, or none if it has no obstacle. A missing disk is a loss, because only the guest's process still has it open. */
export function toStopWarning(guest: NamedGuest, obstacles: readonly GuestObstacle[]): ExplainedFinding[] {
  const first = obstacles.find(({ cause }) => cause === 'disk') ?? obstacles[0];
  if (first === undefined) return [];
  const format = first.cause === 'disk' ? messages.stopLosesData : messages.wouldStayDown;
  const finding = format.finding({ guest: guestLabel(guest), reason: describeObstacle(first) });
  return about(toGuestSubject(guest), [finding]);
}

/** Returns the warnings for those of these guests that are not stopped, given the obstacles that monitoring reports. */
export function reportedStopWarnings(
  reported: readonly StartObstacle[] | undefined,
  guests: readonly (NamedGuest & { readonly status: string | null })[],
): ExplainedFinding[] {
  const obstacles = obstaclesByGuest(reported);
  return guests.flatMap((guest) =>
    guest.status === 'stopped' ? [] : toStopWarning(guest, obstacles.get(guest.vmid) ?? []),
  );
}
