import { defineMessages } from '../../base/messageCatalog.ts';

/** Descriptions in the OpenAPI document. */
export const openApiMessages = defineMessages('openApi', {
  title: 'Proxbox aggregator',
  description:
    'Quorum and high-availability state of Proxmox VE clusters. Paths under /proxmox are compatible with proxbox-api. Paths under /fleet are specific to the aggregator.',
  switchingProtocols: 'Switched to a WebSocket connection',
  ok: 'Successful response',
  created: 'Created',
  accepted: 'Accepted. Processing continues in the background.',
  methodNotAllowed: 'Method not allowed',
  unavailable: 'Service unavailable',
  seeOther: 'See Other',
  noContent: 'Completed. The response has no body.',
  unauthorized: 'Missing or invalid API key (header {header})',
  forbidden: 'Missing permission',
  validationError: 'Validation error',
  tooManyRequests: 'Rate limit exceeded or address locked out',
  requiresPermission: 'Requires the {permission} permission.',
  requiresOneOf: 'Depending on the request, requires one of these permissions: {permissions}.',
});

/** The default descriptions of fields that have the same meaning in many schemas. */
export const commonFieldMessages = defineMessages('openApiField', {
  cluster: 'The cluster. Requests identify it by its key.',
  node: 'The name of the node.',
  vmid: 'The ID of the guest, which is unique within its cluster.',
  name: 'The name of this object.',
  comment: 'Free text from a user.',
  error: 'Why the last attempt failed, if it did.',
  upid: 'The ID of the Proxmox task.',
  votesBefore: 'The votes that are present now.',
  votesAfter: 'The votes that will remain.',
  neededVotes: 'The votes that quorum requires.',
});
