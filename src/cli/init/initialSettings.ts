/** What `init` sets up without asking. */

/** The permissions of the first key, if a script chooses no access level. */
export const initialPermissions = ['view', 'admin'] as const;

/** The settings of a new configuration that differ from the defaults. */
export const initialSettings = {
  history: { runRetentionDays: 365 },
} as const;
