import { guestLabel } from '../../contract/guestName.ts';
import {
  type GuestObstacle,
  obstaclesByGuest,
  type StartObstacle,
} from '../../contract/model/guests/startObstacle.ts';
import { describeObstacle } from './checkObstacles.ts';
import { obstacleMessages as messages } from './obstacleMessages.ts';

/** Why a running guest should not be stopped. */
export interface StopWarning {
  readonly vmid: number;
  readonly text: string;
  /** Whether the guest may hold the last copy of a disk, which only its process still has open. */
  readonly losesData: boolean;
}

type NamedGuest = Parameters<typeof guestLabel>[0] & { readonly vmid: number };

/** Returns the warning for stopping a running guest, or none if it has no obstacle. */
export function toStopWarning(guest: NamedGuest, obstacles: readonly GuestObstacle[]): StopWarning[] {
  const first = obstacles.find(({ cause }) => cause === 'disk') ?? obstacles[0];
  if (first === undefined) return [];
  const losesData = first.cause === 'disk';
  const describe = losesData ? messages.stopLosesData : messages.wouldStayDown;
  return [
    {
      vmid: guest.vmid,
      losesData,
      text: describe({ guest: guestLabel(guest), reason: describeObstacle(first) }),
    },
  ];
}

/** Returns the warnings for those of these guests that are not stopped, given the obstacles that monitoring reports. */
export function reportedStopWarnings(
  reported: readonly StartObstacle[] | undefined,
  guests: readonly (NamedGuest & { readonly status: string | null })[],
): StopWarning[] {
  const obstacles = obstaclesByGuest(reported);
  return guests.flatMap((guest) =>
    guest.status === 'stopped' ? [] : toStopWarning(guest, obstacles.get(guest.vmid) ?? []),
  );
}
