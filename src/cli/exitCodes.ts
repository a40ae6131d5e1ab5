/** The exit codes of `proxbox` and of `rolling-update`. */
export const exitCodes = {
  ok: 0,
  unexpected: 1,
  failed: 2,
  blocked: 3,
  incomplete: 4,
  unknown: 5,
  changes: 6,
} as const;
