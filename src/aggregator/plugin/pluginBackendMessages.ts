import { defineMessages } from '../../base/messageCatalog.ts';

/** Replies to the NetBox plugin about endpoint registrations, reads and deletions. */
export const pluginBackendMessages = defineMessages('pluginBackend', {
  endpointNotFound: 'Endpoint {id} does not exist.',
  invalidAddress: '{name} has no valid domain or IP address.',
  addressBlocked:
    "{name} is not used, because the plugin's setting {setting} blocks {address}. Change that setting or the endpoint's address, and run Full Update.",
  addressUnchecked:
    "{name} cannot be registered, because its address could not be checked against the plugin's blocked ranges ({reason}). Make sure that the NetBox token can view the plugin's settings, and run Full Update.",
  clusterNotConfigured:
    '{name} cannot be registered because no cluster is configured at {address}, and storing credentials is turned off. Add the cluster to the aggregator configuration, or set netboxPlugin.encryptionKeyEnv.',
  credentialsRequired:
    'No credentials are stored for the current address and user of {name}. Enter the password or API token (user@realm, token name and secret).',
  netboxNotFound: 'No NetBox instance is registered yet. Register one with POST /netbox/endpoint first.',
  netboxNotConfigured:
    'The aggregator cannot store the NetBox token. Set netboxPlugin.encryptionKeyEnv in its configuration, or add a netbox section with the URL {url} and a token.',
  tokenRequired: 'No token is stored for {url}. Enter the NetBox API token.',
  tokenUnreadable:
    'The token for {url} can no longer be decrypted. Save the NetBox endpoint in NetBox again.',
  netboxNotRegistered:
    'NetBox has not registered its address with this aggregator yet. Make sure that the plugin has a NetBox endpoint, and run Full Update. To preview the sync before that, add the clusters and a netbox section to the configuration.',
  tokenAccepted: 'The NetBox token is valid. Each sync creates any missing tags and custom fields.',
  tagsUnconfirmed: 'Proxmox has not confirmed the new tags. Check the run {run} in the Proxbox extension.',
  noResponse: 'No response from {clusters}',
  endpointAmbiguous:
    'Cannot determine which registered endpoint node {node} belongs to. Specify name or proxmox_endpoint_ids.',
  approvalNeeded:
    'Proxbox approval request {id} was created for this deletion. Nothing has been deleted yet. It must be approved and executed in the Proxbox extension. NetBox cannot show the outcome.',
  trustHint:
    'If this key is used only by NetBox, you can trust approvals made in NetBox by adding "{actor}" to approvals.trustedNetBoxActors in the aggregator configuration.',
  netboxNotPinned:
    'The approval is in a NetBox that a key has registered, so it does not count. Add that NetBox as "netbox" to the aggregator configuration.',
  approvalUnread:
    'The deletion request could not be read from NetBox. Check that it exists for this guest, and that the NetBox token can view deletion requests.',
  notApprovedInNetBox: 'The state of the deletion request in NetBox is "{state}", so it is not an approval.',
  usersMissing: 'The deletion request in NetBox does not name both its requester and its approver.',
  approvedByRequester: 'The user who approved the deletion in NetBox also requested it.',
  approverUnknown:
    'The user who approved the deletion in NetBox could be the one who deleted the VM in its branch. Allow the NetBox token to view users.',
  rejectedInNetBox:
    'Nothing was deleted, because deletion request {id} was rejected in NetBox. To delete the guest, create a new request.',
  notDeleted: 'Proxbox approval request {id} is in the {state} state. Review it in the Proxbox extension.',
  notDeletedWithError:
    'Proxbox approval request {id} is in the {state} state ({error}). Review it in the Proxbox extension.',
  withdrawnInNetBox: 'Rejected or expired in NetBox',
  requestedInNetBox: 'Requested in NetBox',
  approvedInNetBox: 'Approved in NetBox (deletion request {id})',
});
