/** Types for the files of undici that are imported directly, because its index loads every feature. */
declare module 'undici/lib/dispatcher/pool.js' {
  import type { Pool as FullPool } from 'undici';

  /** A pool without the convenience methods that undici's index adds. */
  type Pool = Pick<FullPool, 'dispatch' | 'destroy'>;
  const Pool: new (origin: string, options: FullPool.Options) => Pool;
  export default Pool;
}

declare module 'undici/lib/api/api-request.js' {
  import type { Dispatcher } from 'undici';

  export default function request(
    this: Pick<Dispatcher, 'dispatch'>,
    options: Dispatcher.RequestOptions,
  ): Promise<Dispatcher.ResponseData>;
}
