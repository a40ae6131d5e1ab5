import { defineMessages } from '../../base/messageCatalog.ts';

/** The reason why a server accepts no changes. */
export const readOnlyMessages = defineMessages('readOnly', {
  serverIsReadOnly:
    '{connection} is a read-only server. To make changes, connect to an aggregator that has a store.',
});
