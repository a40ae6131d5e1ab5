/** The logging interface of all components. `data` is structured, and implementations redact it. */
export interface Logger {
  trace(message: string, data?: Readonly<Record<string, unknown>>): void;
  debug(message: string, data?: Readonly<Record<string, unknown>>): void;
  info(message: string, data?: Readonly<Record<string, unknown>>): void;
  warn(message: string, data?: Readonly<Record<string, unknown>>): void;
  error(message: string, data?: Readonly<Record<string, unknown>>): void;
}

const noop = (): void => undefined;

/** A logger that writes nothing. */
export const nullLogger: Logger = { trace: noop, debug: noop, info: noop, warn: noop, error: noop };
