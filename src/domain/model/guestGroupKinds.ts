/** What guests can be grouped by. */
export const guestGroupKinds = ['node', 'state', 'pool'] as const;
export type GuestGroupKind = (typeof guestGroupKinds)[number];
