/** An error whose message can be shown to the user as is: it says what failed, why, and what to do. */
export class UserFacingError extends Error {}
