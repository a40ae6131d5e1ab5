import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors for the aggregator's configuration and simple request fields, shown after the field's path. */
export const configSchemaMessages = defineMessages('configSchema', {
  invalidPbsToken: 'expected a token in the form user@realm!tokenid:secret',
  onePbsToken: 'specify exactly one of token or tokenEnv',
  invalidLocation:
    'expected other-machine, own-disk, node:NAME, guest:VMID, storage:NAME or storage:NAME@NODE',
  oneLocationSubject: 'specify exactly one of storage, server or path',
  invalidStorageReference: 'expected the form cluster/storage',
  duplicateBackupServer: 'the names of backup servers must be unique',
  invalidToken: 'expected a token in the form user@realm!tokenid=secret',
  urlNotOrigin: 'specify only the scheme, host and port, without a path or credentials',
  portZero: 'port 0 is not valid',
  oneCredential: 'specify exactly one of token, tokenEnv, username or noCredential',
  onePassword: 'username requires exactly one of password or passwordEnv',
  pinRequiresHttps: 'certificate pinning requires an https URL',
  invalidFingerprint: 'expected a SHA-256 fingerprint (32 hexadecimal pairs)',
  invalidClusterName:
    'use at most 63 letters, digits, dots, hyphens and underscores, starting with a letter or digit',
  emptyClusterList: 'list at least one cluster, or omit this field to allow all clusters',
  unknownCluster: 'no cluster has this name',
  duplicateCluster: 'cluster names must be unique, but clusters[{index}] has the same name',
  invalidPercent: 'expected a percentage as a number from 1 to 100, such as 85',
  warningAboveCritical: 'the warning threshold must not exceed the critical threshold',
  invalidCheckInterval: 'expected a whole number from 0 (off) to 10000',
  invalidBackupAge: 'expected a positive number of hours, such as 36',
  httpsRequired: 'single sign-on requires an https:// URL, except on localhost',
  issuerIsDocument: 'use the URL of the issuer, without /.well-known/openid-configuration',
  reservedParameter:
    'the aggregator sets the client, the redirect, the scope and the security parameters itself',
  oneClientSecret: 'set either clientSecret or clientSecretEnv, not both',
  requiredForPeopleOnly:
    'required for approvals.peopleOnly, because only people who sign in can then approve',
  requiredForOidc: 'required for single sign-on (oidc)',
  oneKey: 'specify exactly one of key or keyEnv',
  oneStore: 'specify exactly one of sqlite, postgres or postgresEnv',
  oneEncryptionKey: 'specify exactly one of encryptionKey or encryptionKeyEnv',
  invalidPublicUrl: 'expected a URL such as https://aggregator.example.net',
  invalidHost: 'specify only the host name, without a scheme or port',
  invalidHttpUrl: 'expected a URL that starts with http:// or https://',
  oneUrl: 'specify exactly one of url or urlEnv',
  oneChannelToken: 'specify exactly one of token or tokenEnv',
  oneUserKey: 'specify the user key in exactly one of user or userEnv',
  invalidChatId: 'must be the number of a chat, such as -1001234567890, or the @name of a public channel',
  atMostOneToken: 'specify either token or tokenEnv, not both',
  invalidChannelName: 'use at most 63 letters, digits, spaces, dots, hyphens and underscores',
  duplicateChannel: 'channel names must be unique, but channels[{index}] has the same name',
  invalidMailbox: 'expected one email address, such as ops@example.net',
  invalidRecipients: 'expected an email address or a list of email addresses',
  guestOrNode: 'specify either a guest (vmid) or a node',
  notOneLine: 'must be a single line of printable characters',
  invalidAddressPrefix: 'must be an IP or MAC address, or a prefix of one',
});

/** Why an answer about a new notification channel is invalid. */
export const channelSetupMessages = defineMessages('channelSetup', {
  invalidChannelUrl: 'The channel URL must start with https:// or http:// and must not contain spaces.',
  invalidChannelToken: 'The token or key must not be empty or contain spaces.',
  invalidChatId: 'The chat ID must be a number, such as -1001234567890, or the @name of a public channel.',
  topicMissing: 'The ntfy URL must end with the topic, as in https://ntfy.example.net/alarms.',
  invalidSmtpUrl:
    'The mail server must have the format smtp://host:port or smtp://user:password@host:port. Percent-encode special characters in the password.',
  invalidEmailAddress: 'Enter an email address such as ops@example.net.',
});
