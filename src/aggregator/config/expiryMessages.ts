import { defineMessages } from '../../base/messageCatalog.ts';

/** Alarms about the expiry of the aggregator's own certificate and API keys. */
export const expiryMessages = defineMessages('expiry', {
  certificateExpires: "The aggregator's certificate expires on {date}",
  certificateExpired: "The aggregator's certificate expired on {date}",
  certificateExplanation: 'Clients that verify the certificate cannot connect once it has expired.',
  certificateNextStep:
    'Run "proxbox-aggregator renew-certificate", or replace the files in the setting "tls". Then reload the configuration.',

  keyExpires: 'An API key of {actor} expires on {date}',
  keyExpired: 'An API key of {actor} expired on {date}',
  keyExplanation: 'The key was used recently. Its client cannot connect once it has expired.',
  keyNextStep: 'Give the client a new key, and revoke the old one.',
});
