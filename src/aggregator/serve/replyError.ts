import type { Permission } from '../../contract/intent/permissions.ts';

/** Body forms of the wire contract: `{detail}` for access and validation, an envelope for what went wrong inside. */
export type ErrorBody =
  | { readonly detail: unknown }
  | { readonly reason: string; readonly detail: string; readonly [extra: string]: unknown }
  | { readonly message: string; readonly detail: unknown; readonly python_exception: null };

/** A refusal can quote the request, so its size is limited: characters of a text, and entries of a list. */
const maxTextLength = 2_000;
const maxFindings = 50;

/** An answer other than 200 that a handler or hook decided on. Its texts are written for the client to read. */
export class ReplyError extends Error {
  readonly status: number;
  readonly body: ErrorBody;
  readonly headers: Readonly<Record<string, string>>;

  private constructor(status: number, body: ErrorBody, headers: Readonly<Record<string, string>>) {
    super(`reply ${status}`);
    this.status = status;
    this.body = { ...body, detail: bounded(body.detail) } as ErrorBody;
    this.headers = headers;
  }

  /** `{detail}`: authentication, rate limit, unknown route, validation. */
  static detail(status: number, detail: unknown, headers: Readonly<Record<string, string>> = {}): ReplyError {
    return new ReplyError(status, { detail }, headers);
  }

  /** `{reason, detail, …}`: a change that is refused (contract, the write gate and its bodies). */
  static refusal(
    status: number,
    reason: string,
    detail: string,
    extra: Readonly<Record<string, unknown>> = {},
  ): ReplyError {
    return new ReplyError(status, { ...extra, reason, detail }, {});
  }

  /** `{message, detail, python_exception}`: the application's own errors. The last is always `null` here. */
  static application(
    status: number,
    message: string,
    detail: unknown = null,
    headers: Readonly<Record<string, string>> = {},
  ): ReplyError {
    return new ReplyError(status, { message, detail, python_exception: null }, headers);
  }
}

function bounded(detail: unknown): unknown {
  if (typeof detail === 'string')
    return detail.length <= maxTextLength
      ? detail
      : `${detail.slice(0, maxTextLength / 2)}…${detail.slice(-maxTextLength / 2)}`;
  if (!Array.isArray(detail) || detail.length <= maxFindings) return detail;
  const more = {
    type: 'too_many_errors',
    loc: [],
    msg: `${detail.length - maxFindings} more errors are not listed`,
  };
  return [...detail.slice(0, maxFindings), more];
}

/** 403 of a key that is valid and may not do this. */
export function permissionMissing(permission: Permission): ReplyError {
  return ReplyError.refusal(
    403,
    'permission_missing',
    `Your key lacks the permission ${permission}. An administrator can give it.`,
  );
}

/** 404 of a route that does not exist; data that does not exist is never a 404 on reference routes. */
export function notFound(): ReplyError {
  return ReplyError.detail(404, 'Not Found');
}

/** About as long as a database takes to restart, seconds. */
const restartS = 5;

/**
 * 503 of a request that needs the store while that fails.
 *
 * @param isReading whether the request could not have changed anything.
 * @param isAway whether the store's server does not answer, which mostly ends by itself.
 */
export function storeFailure(isReading: boolean, isAway: boolean): ReplyError {
  const look = isReading ? '' : 'Look at the run or the request before you try again: it may have begun. ';
  return isAway
    ? ReplyError.application(
        503,
        'The store of this server does not answer',
        `${look}Try again in some seconds. If it goes on, tell whoever runs the server that its database is away.`,
        { 'retry-after': String(restartS) },
      )
    : ReplyError.application(
        503,
        'The store of this server cannot be used',
        `${look}Tell whoever runs the server to look at its log.`,
      );
}

/** An envelope rather than `Not Found`, so that a client does not take it for a server without this route. */
export function unknownCluster(): ReplyError {
  return ReplyError.application(404, 'No cluster is configured under that name');
}
