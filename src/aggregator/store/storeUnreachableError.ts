import type { Logger } from '../../base/logger.ts';

/** The database server is not responding or has closed the connection, for example during a restart or network outage. */
export class StoreUnreachableError extends Error {
  constructor(cause: unknown) {
    super(`the database is unreachable (${cause instanceof Error ? cause.message : 'unknown error'})`, {
      cause,
    });
    this.name = 'StoreUnreachableError';
  }
}

/** Whether an error or one of its causes is an unreachable database. */
export function isStoreUnreachable(error: unknown): boolean {
  for (let current = error; current instanceof Error; current = current.cause)
    if (current instanceof StoreUnreachableError) return true;
  return false;
}

/**
 * Wraps a logger so that messages about an unreachable database are logged at debug level. The connection pool
 * already logs each outage once.
 */
export function demoteStoreOutageLogs(logger: Logger): Logger {
  const demote =
    (level: 'info' | 'warn' | 'error'): Logger['info'] =>
    (message, data) =>
      logger[data !== undefined && Object.values(data).some(isStoreUnreachable) ? 'debug' : level](
        message,
        data,
      );
  return {
    trace: (message, data) => logger.trace(message, data),
    debug: (message, data) => logger.debug(message, data),
    info: demote('info'),
    warn: demote('warn'),
    error: demote('error'),
  };
}
