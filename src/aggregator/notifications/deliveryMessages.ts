import { defineMessages } from '../../base/messageCatalog.ts';

/** Failures of notification channels. They never include any part of a receiver's URL. */
export const deliveryMessages = defineMessages('delivery', {
  channelFailing: 'Notification channel {name} is failing',
  channelFailingNextStep:
    'Check the receiver and the channel settings, then run "proxbox-aggregator test-notification".',
  heartbeatFailing: 'Heartbeat is failing',
  heartbeatFailingNextStep: 'Check the monitoring service and notifications.heartbeat in the configuration.',

  timedOut: 'The receiver did not respond in time.',
  connectionRefused:
    'The receiver refused the connection. Check the port and make sure the receiver is running.',
  hostNotFound: "The receiver's host name could not be resolved.",
  connectionFailed: 'The connection to the receiver failed ({code}).',
  certificateUntrusted: "The receiver's certificate is not trusted. Set caFile to the CA that issued it.",
  caFileUnusable: 'The CA file {file} cannot be read or contains no certificate.',
  tlsFailed: 'The TLS handshake with the receiver failed. Check the scheme and the port.',
  redirected:
    'The receiver redirected the request (HTTP {status}). Redirects are not followed, so configure the final URL.',
  unauthorized: 'The receiver denied access (HTTP {status}). Check the URL and the token.',
  notFound: 'The receiver returned HTTP {status} (not found). Check the URL.',
  rateLimited: 'The receiver is rate-limiting messages (HTTP 429).',
  httpError: 'The receiver returned HTTP {status}.',
  smtpLoginFailed: 'The mail server rejected the login. Check the user name and the password.',
  smtpTlsFailed:
    'The TLS connection to the mail server failed: {reason}. Check the security, port and caFile settings.',
  smtpRejected: 'The mail server rejected the message: {response}',
  smtpRecipientsRejected: 'The mail server rejected these recipients: {recipients}',
  unexpected: 'The message could not be sent because of an unexpected error ({code}).',
});
