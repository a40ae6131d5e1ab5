import type { Finding } from '../../../../contract/operate/finding.ts';
import { explain, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import type { PlannedNode } from '../../../../contract/rolling/rollingPreview.ts';
import { effectMessages as messages } from '../../checks/findings/findingMessages.ts';

const downtimes = {
  none: messages.movesLive,
  restart: messages.restartsTwice,
  reboot: messages.downForReboot,
  unknown: messages.downForReboot,
} as const;

/** Returns the number of nodes of a rolling update, and the downtime of each running guest. */
export function rollingFindings(nodes: readonly PlannedNode[]): Finding[] {
  const guests = nodes.flatMap((node) => node.guests);
  return [
    messages.updatesNodes.finding({ count: nodes.length }),
    ...guests.map((guest) => {
      const finding = { ...downtimes[guest.downtime].finding(), subject: toGuestSubject(guest) };
      return guest.reason === null ? finding : explain(finding, guest.reason);
    }),
  ];
}
