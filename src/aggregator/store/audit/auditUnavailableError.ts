/** The audit journal could not be written. If this happens before an action, the action is not performed. */
export class AuditUnavailableError extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
  }
}
