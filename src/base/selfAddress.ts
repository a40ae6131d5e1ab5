/**
 * Returns whether an address that a machine reports, such as `localhost`, refers to that machine itself.
 *
 * 127.200.0.0/15 is excluded. The simulator gives these addresses to separate machines, so that a
 * client that follows them cannot reach a real network.
 */
export function isSelfAddress(address: string): boolean {
  return /^(?:localhost(?:\.|$)|127\.(?!20[01]\.)|::1$)/.test(address);
}
