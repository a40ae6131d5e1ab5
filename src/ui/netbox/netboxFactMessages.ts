import { defineMessages } from '../../base/messageCatalog.ts';

/** Labels for an object's NetBox details. */
export const netboxFactMessages = defineMessages('netboxFact', {
  site: 'Site',
  tenant: 'Tenant',
  role: 'Role',
  inNetBox: 'In NetBox',
});
