/** The store cannot be opened. The message is for the administrator and contains no secrets. */
export class StoreError extends Error {
  constructor(message: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
  }
}
