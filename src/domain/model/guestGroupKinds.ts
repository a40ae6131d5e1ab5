/** The properties by which guests can be grouped. */
export const guestGroupKinds = ['node', 'state', 'pool'] as const;
export type GuestGroupKind = (typeof guestGroupKinds)[number];
