import tls from 'node:tls';

/** Creates TLS contexts for outgoing connections. */

/**
 * The key exchange groups to offer, in order of preference. Without an explicit list, OpenSSL 3.5 prepares several
 * key shares per connection, which takes as long as the rest of the handshake.
 */
const keyExchanges = 'X25519MLKEM768:X25519:P-256:P-384:P-521';

/** Creates a TLS client context with the preferred key exchange groups. */
export function createClientContext(options: tls.SecureContextOptions = {}): tls.SecureContext {
  try {
    return tls.createSecureContext({ ...options, ecdhCurve: keyExchanges });
  } catch {
    // Older OpenSSL versions do not support all of these groups and do not need the optimization. Invalid options
    // throw again here.
    return tls.createSecureContext(options);
  }
}
