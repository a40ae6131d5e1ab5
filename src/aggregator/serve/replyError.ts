import { permissionParams } from '../../contract/access/permissionMessages.ts';
import type { Permission } from '../../contract/intent/permissions.ts';
import { apiErrorMessages } from './apiErrorMessages.ts';

/** HTTP error responses, in the three body formats of proxbox-api. */

/**
 * `{detail}` is used for access and validation errors, `{reason}` for rejected writes, and `{message}` for
 * application errors.
 */
export type ErrorBody =
  | { readonly detail: unknown }
  | { readonly reason: string; readonly detail: string; readonly [extra: string]: unknown }
  | { readonly message: string; readonly detail: unknown; readonly python_exception: null };

/** An error can quote the request, so the length of its text and the number of its issues are limited. */
const maxTextLength = 2_000;
const maxIssues = 50;

/** An error response that a handler or hook throws. Its texts are meant for the client. */
export class ReplyError extends Error {
  readonly status: number;
  readonly body: ErrorBody;
  readonly headers: Readonly<Record<string, string>>;

  private constructor(status: number, body: ErrorBody, headers: Readonly<Record<string, string>>) {
    super(`reply ${status}`);
    this.status = status;
    this.body = { ...body, detail: truncate(body.detail) } as ErrorBody;
    this.headers = headers;
  }

  /** `{detail}`: authentication, rate limit, unknown route, validation. */
  static detail(status: number, detail: unknown, headers: Readonly<Record<string, string>> = {}): ReplyError {
    return new ReplyError(status, { detail }, headers);
  }

  /** `{reason, detail, …}`: a rejected write. */
  static rejection(
    status: number,
    reason: string,
    detail: string,
    extra: Readonly<Record<string, unknown>> = {},
  ): ReplyError {
    return new ReplyError(status, { ...extra, reason, detail }, {});
  }

  /** `{message, detail, python_exception}`: an application error. `python_exception` is always `null`. */
  static application(
    status: number,
    message: string,
    detail: unknown = null,
    headers: Readonly<Record<string, string>> = {},
  ): ReplyError {
    return new ReplyError(status, { message, detail, python_exception: null }, headers);
  }
}

function truncate(detail: unknown): unknown {
  if (typeof detail === 'string')
    return detail.length <= maxTextLength
      ? detail
      : `${detail.slice(0, maxTextLength / 2)}…${detail.slice(-maxTextLength / 2)}`;
  if (!Array.isArray(detail) || detail.length <= maxIssues) return detail;
  const more = {
    type: 'too_many_errors',
    loc: [],
    msg: apiErrorMessages.moreErrors({ count: detail.length - maxIssues }),
  };
  return [...detail.slice(0, maxIssues), more];
}

/** Returns the 403 for a valid key that lacks a permission. */
export function permissionMissing(permission: Permission): ReplyError {
  const detail = apiErrorMessages.permissionMissing(permissionParams(permission));
  return ReplyError.rejection(403, 'permission_missing', detail, { permissions: [permission] });
}

/** Returns the 404 for an unknown route. The proxbox-api routes never use 404 for missing data. */
export function notFound(): ReplyError {
  return ReplyError.detail(404, 'Not Found');
}

/** The approximate time that a database takes to restart. */
const retryAfterSeconds = 5;

/**
 * Returns the 503 for a request that needs the store while it is failing.
 *
 * @param isReadOnly whether the request cannot have changed anything.
 * @param isUnreachable whether the database server is not responding, which is usually temporary.
 */
export function storeFailure(isReadOnly: boolean, isUnreachable: boolean): ReplyError {
  const warning = isReadOnly ? '' : `${apiErrorMessages.mayHaveStarted()} `;
  return isUnreachable
    ? ReplyError.application(
        503,
        apiErrorMessages.storeUnreachable(),
        `${warning}${apiErrorMessages.storeUnreachableHint()}`,
        { 'retry-after': String(retryAfterSeconds) },
      )
    : ReplyError.application(
        503,
        apiErrorMessages.storeFailed(),
        `${warning}${apiErrorMessages.storeFailedHint()}`,
      );
}

/**
 * Returns the 404 for an unknown cluster. It is an application error, so that clients do not mistake it for a missing
 * route.
 */
export function unknownCluster(): ReplyError {
  return ReplyError.application(404, apiErrorMessages.unknownCluster());
}
