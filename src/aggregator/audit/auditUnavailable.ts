/** The audit journal could not be written. If this happens before an action, the action is not performed. */
export class AuditUnavailable extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
  }
}
