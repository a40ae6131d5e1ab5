/** Error responses in the format of the Proxmox API. */

/**
 * The form of an error body. `none`: only the reason phrase; `text`: the same phrase as plain text; `json`:
 * pvedaemon's response.
 */
export type ErrorBody = 'none' | 'text' | 'json';

/** An error response, with the status and message that Proxmox uses. */
export class PveError extends Error {
  override readonly name = 'PveError';
  readonly status: number;
  /** Error messages by parameter name. */
  readonly errors: Readonly<Record<string, string>> | null;
  readonly body: ErrorBody;
  /** How long a real node takes to return this error. */
  readonly delayMs: number;

  constructor(
    status: number,
    message: string,
    options: {
      readonly errors?: Readonly<Record<string, string>>;
      readonly body?: ErrorBody;
      readonly delayMs?: number;
    } = {},
  ) {
    super(message);
    this.status = status;
    this.errors = options.errors ?? null;
    this.body = options.body ?? 'json';
    this.delayMs = options.delayMs ?? 0;
  }
}

/** Returns Proxmox's 400 error for invalid parameters. */
export function parameterError(errors: Readonly<Record<string, string>>): PveError {
  return new PveError(400, 'Parameter verification failed.\n', { errors });
}
