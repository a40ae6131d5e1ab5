import { HttpFailure } from './httpFailure.ts';

/** Resolves to `null` if a request fails with an {@link HttpFailure}. Other errors are rethrown. */
export function orNull<T>(reply: Promise<T>): Promise<T | null> {
  return reply.catch((error: unknown) => {
    if (error instanceof HttpFailure) return null;
    throw error;
  });
}
