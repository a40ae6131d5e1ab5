import type { IncomingHttpHeaders } from 'node:http';
import { apiKeyHeader } from '../../../contract/http/routeDefinition.ts';

/**
 * Returns the API key of a request. A bearer token counts only where the route allows it, because on other routes it
 * may be meant for a proxy.
 */
export function presentedKey(headers: IncomingHttpHeaders, acceptsBearerToken = false): string | undefined {
  const key = headers[apiKeyHeader];
  if (typeof key === 'string') return key;
  return acceptsBearerToken ? /^Bearer +(.+)$/i.exec(headers.authorization ?? '')?.[1] : undefined;
}
