import { defineMessages } from '../../../base/messageCatalog.ts';

/** Hardware discovery warnings. Lowercase messages fill the `{reason}` placeholder of `failed` or `sshFailed`. */
export const hardwareDiscoveryMessages = defineMessages('hardwareDiscovery', {
  skipped: 'Hardware discovery skipped {nodes}. Each node needs a device and an SSH credential in NetBox.',
  failed: 'Hardware discovery failed on {node}: {reason}.',
  serialPreserved:
    'Hardware discovery on {node} found the serial number {discovered} but kept {current}. Clear the value in NetBox to use the discovered one.',
  macPreserved:
    'Hardware discovery on {node} found the MAC address {discovered} on {nic} but kept {current}. Clear the value in NetBox to use the discovered one.',
  nodesUnreadable: 'Hardware discovery cannot read the nodes and their SSH credentials from NetBox: {reason}',
  addressBlocked:
    "The plugin's setting {setting} blocks {host}. Change that setting, or the device's primary IP address.",
  noAddress: 'the device has no primary IP address',
  credentialUnavailable:
    "the plugin did not return the SSH credential. This happens when the node's ID matches another node's device ID",
  sshFailed: 'SSH to {host} failed: {reason}',
  netboxFailed: 'a request to NetBox failed: {reason}',
  commandFailed: '"{command}" failed',
  commandFailedWithReason: '"{command}" failed: {reason}',
  timeout: 'the connection timed out',
  connectionClosed: 'the host closed the connection',
  connectionFailed: '{reason}. Check the address, the port and the firewall',
  hostKeyMismatch:
    'the host key ({fingerprint}) does not match the pinned key. Verify the key on the node before you update the SSH credential',
  noSupportedKey: 'unsupported key type',
  invalidPrivateKey: 'the private key cannot be read. Store a key without a passphrase',
  loginRejected: 'the login was rejected. Check the user name and the key or password in the SSH credential',
  commandRejected: 'the host refused to run a command: {reason}',
  outputTooLarge: '"{command}" printed more than 1 MiB',
});
