import { defineMessages } from '../../base/messageCatalog.ts';

/** Validation errors of the `netbox` configuration, and the default text of a report field. */
export const netboxContractMessages = defineMessages('netboxContract', {
  invalidUrl: 'must contain only a scheme, host, port and path',
  guestMapping:
    'supports only clusters and nodes, because VMIDs can be reused. To map a guest, use --adopt NAME=ID',
  invalidPrefix: 'must be an IP address or a prefix such as 172.17.0.0/16',
  tokenRequired: 'requires exactly one of token and tokenEnv',
  pinRequiresHttps: 'requires an https URL',
  defaultOrigin: 'entered manually',
});
