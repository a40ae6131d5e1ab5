import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors for the extension's settings. Field errors have no final period, like those of zod. */
export const settingMessages = defineMessages('setting', {
  invalidId: 'Use at most 40 lowercase letters, digits and hyphens',
  hostHasUrlParts: 'Enter a host name or IP address without a scheme, path or user',
  invalidHost: 'Enter a valid host name or IP address, and put the port in "port"',
  invalidClusterName: 'Use at most 63 letters, digits, dots, hyphens and underscores',
  invalidPath: 'Enter a path such as /netbox',
  duplicateClusterNames: 'Cluster names must be unique',
  duplicateClusterName: 'Another cluster in this connection is already named "{name}"',
  duplicateId: 'The ID "{id}" is already used by another connection',
  pinRequiresHttps:
    'A pinned certificate requires "useHttps". Without it, the certificate is not checked and the key is sent unencrypted',
  protectionIsRemote:
    'Your protection level was not saved, because VS Code would write it to the remote settings, which can only raise a level. Set "proxbox.protection" in your user settings instead.',
  notAList: 'Expected a list of connections',
  tooManyConnections:
    'At most {max} connections are supported, so {ignored} {ignored:entry|entries} at the end of the list will be ignored',
});

/** Notifications about invalid connection settings. */
export const settingProblemMessages = defineMessages('settingProblem', {
  invalidList: 'The connection list is invalid. {reason}. Fix it in the settings.',
  invalidConnection:
    'Connection {name} is invalid. {reason}. Fix it in the settings. Valid connections are not affected.',
  moreProblems: 'The list has {count} more {count:problem|problems}.',
});
