import { defineMessages } from '../../base/messageCatalog.ts';

/** The update status on the Updates page and the node page. */
export const updateMessages = defineMessages('updates', {
  title: 'Updates',
  proxmoxVersion: 'Proxmox VE',
  kernel: 'Kernel',
  reboot: 'Reboot',
  packageLists: 'Package lists',
  versions: 'Versions',
  clusters: 'Clusters',
  rollingUpdate: 'Rolling update',
  noNodes: 'No nodes have been reported.',
  summary:
    'Nodes with updates: {updates}. Nodes that need a reboot: {reboots}. Nodes not checked: {unknown}.',
  nodesWithUpdates: 'Nodes with updates',
  nodesToReboot: 'Nodes to reboot',
  mixedClusters: 'Clusters with mixed versions',
  nodesNotChecked: 'Nodes not checked',
  notCheckedReason: '{nodes}: {reason}',
  nodeInCluster: '{node} ({cluster})',
  countOfTotal: '{count} of {total}',
  countAndUnknown: '{count} of {total}, {unknown} not checked',
  loadFailed: 'The update status of {connection} could not be loaded.',

  loading: 'Checking…',
  loadingExplanation: 'The update status is being loaded.',
  unknown: 'Not checked',
  readFailed: 'The update status could not be read: {reason}.',
  privilegeMissing: 'The API token needs Sys.Audit on this node.',
  available: '{count} {count:update|updates}',
  availableExplanation: "Pending updates as of the node's last package list refresh.",
  atLeast: 'At least {count} {count:update|updates}',
  notVisible: 'Not checked',
  needsSysModify:
    "Only Proxmox's main packages were checked. To list all updates, the API token needs Sys.Audit on the node, or Sys.Modify before Proxmox VE 9.2.31.",
  listFailed: "Only Proxmox's main packages were checked because the full list could not be read: {reason}.",
  upToDate: 'Up to date',
  upToDateExplanation: "No updates were available as of the node's last package list refresh.",
  noneListed: 'None listed',
  refreshFailedExplanation:
    "The last package list refresh failed, so updates may be missing. Check the node's repositories.",
  staleListsExplanation:
    'Proxmox has not refreshed the package lists recently, or the refresh task is not visible, so updates may be missing.',
  incomplete: 'Installation incomplete',
  incompleteExplanation:
    'These packages are not completely installed: {packages}. If no update is running, run "dpkg --configure -a" on the node.',
  refreshFailed: 'Refresh failed',
  refreshedAgo: 'Refreshed {age} ago',

  rebootNeeded: 'Needed',
  rebootNeededExplanation:
    'Kernel {newest} is installed, but {running} is running. Rebooting will load the new kernel unless another kernel is pinned.',
  rebootNotNeeded: 'Not needed',
  rebootNotNeededExplanation: 'The newest installed kernel is running.',
  pinned: 'Kernel pinned',
  pinnedExplanation:
    'The node booted into {running} even though a newer kernel was installed, so rebooting will not load {newest}. Run "proxmox-boot-tool kernel list" to check for a pinned kernel. Unpin it, then reboot the node.',
  rebootUnknownExplanation: 'The running kernel cannot be compared with the installed Proxmox kernels.',

  sameVersions: 'Same on all nodes',
  mixedPveVersions: 'Mixed Proxmox VE versions: {versions}',
  mixedKernel: 'Mixed kernels: {versions}',
  newestInCluster: 'Newest in cluster: {version}',
  pendingUpdates: 'Pending updates',
  showUpdates: 'Show Updates',
  steps: 'Update this node',
  showSteps: 'Show Steps',
  upgradeStep: 'Under Updates in Proxmox, click Refresh and then Upgrade.',
  rebootStep: 'If a reboot is needed, choose a time at which all guests can be down.',
  openInProxmox: 'Open in Proxmox',
});
