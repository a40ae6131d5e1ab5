import { guestLabel } from '../../../../../contract/guestName.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { locateGuest } from '../../../facts/cluster/guestState.ts';
import { readMembership } from '../../../facts/cluster/membership.ts';
import type { Operation } from '../operation.ts';
import type { Subject } from '../subject.ts';
import { movedGuestMessages as messages } from './movedGuestMessages.ts';

/** Waits for `root` to move a configuration away from an offline node. Proxmox has no API for that move. */

/** The reason of a step that its run tries again. */
export const movePending = 'move_pending';

/** Sends nothing: it is refused until the guest is on another node, and then has nothing to do. */
export const awaitMove: Operation<Subject, OperationOptions<'await_move'>> = {
  subjectKind: {
    label: ({ kind, vmid, name }) => (vmid === null ? null : guestLabel({ kind, vmid, name })),
    async read(api, { vmid }) {
      const row = vmid === null ? null : await locateGuest(api, vmid);
      if (row === null) return null;
      const { type: kind, node, name } = row;
      return { kind, vmid, node, name, state: node, statusText: '', target: `${kind}/${vmid}` };
    },
  },
  taskTypes: [],
  successMessage: () => messages.moved(),
  noOpMessage: () => messages.moved(),
  isInDesiredState: ({ node }, { from }) => node !== from,
  blocker: async (_guest, { from: node }, api) =>
    (await readMembership(api)).offlineNodes.has(node)
      ? { code: movePending, message: messages.notMoved({ node }) }
      : { code: 'node_online', message: messages.nodeIsBack({ node }) },
  call: () => Promise.reject(new Error('Waiting for a move sends no call')),
};
