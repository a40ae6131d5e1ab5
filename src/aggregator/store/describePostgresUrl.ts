import { storeMessages } from './storeMessages.ts';

/** Returns the host and database of a connection string for use in messages, without its password. */
export function describePostgresUrl(url: string): string {
  try {
    const { hostname, port, pathname, searchParams } = new URL(url);
    const host = hostname === '' ? (searchParams.get('host') ?? storeMessages.defaultHost()) : hostname;
    return `${host}${port === '' ? '' : `:${port}`}${pathname}`;
  } catch {
    return storeMessages.unparsedUrl();
  }
}
