/** What approval requests are about. */

/** The subject of each action that does not change one guest. */
export const namedSubjects = {
  delete_volumes: 'storage',
  delete_copies: 'drill',
  set_retention: 'job',
  confirm_guest: 'vmid',
} as const;
export type NamedAction = keyof typeof namedSubjects;
export type NamedSubject = (typeof namedSubjects)[NamedAction];

/** Returns whether a request's subject is identified by its `name`, and not by its `vmid`. */
export function hasNamedSubject(action: string): action is NamedAction {
  return Object.hasOwn(namedSubjects, action);
}

/** Returns the target that a caller must confirm, given the request's `name`. */
export function namedConfirmation(action: NamedAction, name: string) {
  switch (action) {
    case 'delete_volumes':
      return { action, storage: name };
    case 'set_retention':
      return { action, job: name };
    case 'confirm_guest':
      return { action, guest: name };
    case 'delete_copies':
      return { action, drill: name };
  }
}
