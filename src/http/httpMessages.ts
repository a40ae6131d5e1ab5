import { defineMessages } from '../base/messageCatalog.ts';

/** Causes of connection failures. They are lowercase clauses, like the Node and Proxmox errors that they appear beside. */
export const httpMessages = defineMessages('http', {
  timedOut: 'no response within {duration}',
  connectTimedOut: 'the connection attempt timed out',
  connectionClosed: 'the connection was closed',
  connectionFailed: 'the connection failed',
  connectionRefused: 'the connection to {endpoint} was refused',
  connectionReset: 'the connection to {endpoint} was interrupted',
  connectionTimedOut: 'the connection to {endpoint} timed out',
  noRoute: 'there is no network route to {endpoint}',
  hostNotFound: 'the host name of {endpoint} could not be resolved',
  bodyTooLarge: 'the response exceeds {limit}',
  httpsExpected: 'the port expects HTTPS',
  redirected: 'the server redirected the request (HTTP {status})',
  htmlResponse: 'the server returned a web page instead of JSON',
  titledHtmlResponse: 'the server returned a web page ("{title}") instead of JSON',
  invalidGzip: 'the compressed response is corrupt',
  invalidJson: 'the response is not valid JSON',

  tlsUnsupported: 'the port does not support TLS',
  tlsTooOld: 'the server does not support TLS 1.2 or later',
  certificateUntrusted: 'the certificate is not trusted',
  certificateForOtherName: 'the certificate is valid only for {names}',
  certificateUntrustedWithReason: 'the certificate is not trusted ({reason})',
  fingerprintMismatch: 'the certificate does not match the pinned fingerprint',
  unnamedCertificate: 'unnamed',

  invalidCaFile: 'cannot use the CA file {file}: {reason}',
  invalidClusterCa: 'cannot use the CA certificate of this cluster: {reason}',
  caUnreadable: 'it cannot be read',
  caUnreadableWithCode: 'it cannot be read ({code})',
  caEmpty: 'it is empty',
  caCorrupt: 'it contains a corrupt certificate',
  caIsPrivateKey: 'it contains a private key but no certificate',
  caHasNoCertificate: 'it contains no PEM or DER certificate',

  proxyInvalidUrl: 'the proxy address is not in the form http://host:port',
  proxyUnreachable: 'the proxy {proxy} is unreachable ({reason})',
  proxyInvalidResponse: 'the proxy {proxy} did not return an HTTP response',
  proxyRequiresLogin: 'the proxy {proxy} requires a valid user name and password (HTTP 407)',
  proxyRejected: 'the proxy {proxy} returned HTTP {status}',
  proxyAndDirectFailed: '{proxyError}, and the direct connection failed ({reason})',
  noRouteOnMacOs:
    'there is no network route to {endpoint}, or this app lacks the Local Network permission (System Settings > Privacy & Security)',
});
