/**
 * Rejects a request before anything was changed. It becomes an HTTP error with the body `{reason, detail}`, where
 * `detail` says what happened and what to do.
 */
export class ChangeRejectedError extends Error {
  readonly status: 400 | 403 | 404 | 409 | 422 | 502 | 503 | 504;
  readonly reason: string;
  readonly detail: string;
  /** Additional fields of the body, such as the changes whose state differs from the plan. */
  readonly extra: Readonly<Record<string, unknown>>;

  constructor(
    status: ChangeRejectedError['status'],
    reason: string,
    detail: string,
    extra: Readonly<Record<string, unknown>> = {},
  ) {
    super(`${reason}: ${detail}`);
    this.name = 'ChangeRejectedError';
    this.status = status;
    this.reason = reason;
    this.detail = detail;
    this.extra = extra;
  }
}
