import { type PrivilegeTarget, privilegesOn, type RequiredPrivilege } from '../operationDeclaration.ts';
import { declareGuestOperation } from './guestOperationDeclaration.ts';
import { guestOperationMessages } from './guestOperationMessages.ts';

/** The value of `pool` that removes a guest from its pool. It is never sent to Proxmox. */
export const noPool = '(none)';

/** Returns the privilege for the pool that the option `pool` names. */
export function poolPrivileges({ options: { pool } }: PrivilegeTarget): RequiredPrivilege[] {
  return typeof pool === 'string' && pool !== noPool ? privilegesOn(`/pool/${pool}`, 'Pool.Allocate') : [];
}

/** Moves a guest to another pool. */
export const setPool = declareGuestOperation({
  title: 'Change Pool',
  progressTitle: guestOperationMessages.setPoolProgress(),
  icon: 'folder',
  command: 'proxbox.guest.setPool',
  preview: 'placement',
  privileges: ['VM.Allocate', 'Permissions.Modify'],
  optionPrivileges: poolPrivileges,
  menu: null,
  supportsTemplates: true,
  ignoredLocks: 'any',
  options: {
    pool: {
      type: 'text',
      description: guestOperationMessages.poolOption(),
      hasServerChoices: true,
      validate: (name: string) =>
        name === noPool || /^[\w./-]{1,255}$/.test(name) ? null : guestOperationMessages.invalidPool(),
    },
  },
  warning: guestOperationMessages.poolWarning(),
  successMessage: ({ pool }) => guestOperationMessages.poolSet({ pool }),
  noOpMessage: ({ pool }) => guestOperationMessages.poolAlreadySet({ pool }),
  effects: ({ pool }) => (pool === noPool ? [] : [{ kind: 'scheduleBackups', by: { pool: String(pool) } }]),
  call: {
    method: 'PUT',
    path: '/pools',
    parameters: ['poolid', 'vms', 'allow-move', 'delete'],
    // `delete` removes only the membership.
    buildParams: ({ pool }, { vmid }) => ({
      vms: vmid,
      ...(pool === noPool ? { delete: 1 } : { poolid: pool, 'allow-move': 1 }),
    }),
    taskTypes: [],
  },
});
