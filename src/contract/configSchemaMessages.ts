import { defineMessages } from '../base/messageCatalog.ts';

/** Validation errors of the aggregator's configuration and of simple request fields. Each follows the path of the field. */
export const configSchemaMessages = defineMessages('configSchema', {
  invalidToken: 'expected a token in the form user@realm!tokenid=secret',
  urlNotOrigin: 'specify only the scheme, host and port, without a path or credentials',
  portZero: 'port 0 is not valid',
  oneCredential: 'specify exactly one of token, tokenEnv, username or noCredential',
  onePassword: 'username requires exactly one of password or passwordEnv',
  pinRequiresHttps: 'certificate pinning requires an https URL',
  invalidFingerprint: 'expected a SHA-256 fingerprint (32 hexadecimal pairs)',
  invalidClusterName: 'use at most 63 letters, digits, dots, hyphens and underscores',
  emptyClusterList: 'name at least one cluster, or omit this field to allow all clusters',
  unknownCluster: 'no cluster has this name',
  duplicateCluster: 'cluster names must be unique, but clusters[{index}] has the same name',
  invalidPercent: 'expected a percentage as a number from 1 to 100, such as 85',
  warningAboveCritical: 'the warning threshold must not be higher than the critical threshold',
  invalidBackupAge: 'expected a positive number of hours, such as 36',
  oneKey: 'specify exactly one of key or keyEnv',
  oneStore: 'specify exactly one of sqlite, postgres or postgresEnv',
  oneEncryptionKey: 'specify exactly one of encryptionKey or encryptionKeyEnv',
  invalidPublicUrl: 'expected a URL such as https://aggregator.example.net',
  invalidHost: 'specify only the host name, without a scheme or port',
  guestOrNode: 'specify either a guest (vmid) or a node',
  notOneLine: 'must be a single line of printable characters',
  invalidAddressPrefix: 'must be an IP or MAC address, or a prefix of one',
});
