/** Returns whether a configured address matches the `host:port` in an error. */
export function isEndpoint(
  address: { readonly host: string; readonly port: number },
  endpoint: string | null,
): boolean {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return endpoint !== null && endpoint.toLowerCase() === `${host}:${address.port}`.toLowerCase();
}
