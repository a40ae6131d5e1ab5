/** Builds the base URL of a connection from its settings. */

/** The settings that determine a connection's URL. */
export interface ConnectionAddress {
  readonly host: string;
  readonly port: number;
  readonly useHttps: boolean;
}

/**
 * Returns a connection's base URL. Only the "Use HTTPS" setting determines the scheme. "Verify SSL" controls
 * certificate verification and has no effect without HTTPS.
 */
export function connectionUrl({ host, port, useHttps }: ConnectionAddress): string {
  const bare = host.replace(/^\[|\]$/g, '');
  return `${useHttps ? 'https' : 'http'}://${bare.includes(':') ? `[${bare}]` : bare}:${port}`;
}
