/** The actions that delete a list of things: volumes of a storage, or the copies of a drill. */
export const listActions = ['delete_volumes', 'delete_copies'] as const;
export type ListAction = (typeof listActions)[number];

/** Returns whether a request's action deletes a list of things. */
export function isListAction(action: unknown): action is ListAction {
  return listActions.some((name) => name === action);
}
