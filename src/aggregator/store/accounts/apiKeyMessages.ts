import { defineMessages } from '../../../base/messageCatalog.ts';

/** Errors from managing API keys. */
export const apiKeyMessages = defineMessages('apiKey', {
  alreadyBootstrapped: 'The first API key has already been created. Use an admin key to create more.',
  lastAdminKey:
    'This is the last active key that can manage keys and settings for all clusters. Create another one first.',
  unknownKey: 'No API key with this ID was found.',
  alreadyRevoked: 'This API key is already revoked.',
  suspended:
    'This API key is suspended, because the store was restored from a backup. Ask the server administrator to run "proxbox-aggregator keys confirm".',
  bootstrapSecretRequired:
    'Only the aggregator administrator can create the first API key. Run "proxbox-aggregator keys bootstrap --config FILE --actor NAME", or send bootstrap_secret from the file named in the startup log.',
});
