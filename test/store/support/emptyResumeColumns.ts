/** The empty column values of a run that is not a drain and cannot be resumed after an interruption. */
export const emptyResumeColumns = {
  key_id: null,
  at_once: null,
  active_at_ms: null,
  pause_reason: null,
  drain_node: null,
  remaining_json: null,
} as const;
