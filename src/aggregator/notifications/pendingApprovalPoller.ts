import type { Clock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { Poller } from '../../base/poller.ts';
import { joinSentences } from '../../base/text.ts';
import type { FleetAlarm } from '../../contract/model/fleetAlarm.ts';
import type { ApprovalRequestRow } from '../database/schema.ts';
import { approvalKind } from './notificationRules.ts';
import { formatTimestamp } from './notificationText.ts';
import { notificationTextMessages as messages } from './notificationTextMessages.ts';

/** Polls the store for pending approval requests, so that channels can announce them. */

/** The fields of an approval request that its notification shows. */
export type PendingApprovalRequest = Pick<
  ApprovalRequestRow,
  | 'id'
  | 'action'
  | 'cluster'
  | 'vmid'
  | 'kind'
  | 'name'
  | 'requested_by'
  | 'reason'
  | 'created_at_ms'
  | 'expires_at_ms'
>;

const pollIntervalMs = 2_000;

/** Polls the store for requests that wait for a second person, because any aggregator may have created them. */
export class PendingApprovalPoller implements Disposable {
  readonly #poller: Poller;
  #alarms: readonly FleetAlarm[] = [];
  #isCurrent = false;

  constructor(listPending: () => Promise<readonly PendingApprovalRequest[]>, clock: Clock) {
    this.#poller = new Poller(clock, async () => {
      const requests = await listPending().catch(() => null);
      this.#isCurrent = requests !== null;
      if (requests !== null)
        this.#alarms = requests.filter((request) => request.expires_at_ms > clock.now()).map(toAlarm);
      return pollIntervalMs;
    });
    this.#poller.start();
  }

  /** One alarm per request. */
  get alarms(): readonly FleetAlarm[] {
    return this.#alarms;
  }

  /** Whether the last poll succeeded. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  dispose(): void {
    this.#poller.dispose();
  }
}

function toAlarm(request: PendingApprovalRequest): FleetAlarm {
  const { id, vmid, name, reason } = request;
  const guestId = (request.kind === 'lxc' ? messages.container : messages.vm)({ vmid });
  const guest = name === null ? guestId : messages.namedGuest({ guest: guestId, name });
  return {
    id: `${approvalKind} request:${id}`,
    kind: approvalKind,
    severity: 'warning',
    cluster: request.cluster,
    subject: name ?? String(vmid),
    summary: messages[`${request.action}Waiting`]({
      id,
      guest,
    }),
    explanation: joinSentences(
      messages.requestedBy({ actor: request.requested_by, time: formatTimestamp(request.expires_at_ms) }),
      reason === null || reason === '' ? null : messages.requestReason({ reason }),
    ),
    nextStep: messages.approvalNextStep(),
    guests: [{ vmid, name: name ?? String(vmid) }],
    sinceMs: request.created_at_ms,
    acknowledgement: null,
  };
}
