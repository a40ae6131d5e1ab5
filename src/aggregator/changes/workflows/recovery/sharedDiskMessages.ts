import { defineMessages } from '../../../../base/messageCatalog.ts';
import {
  defineFindings,
  informs,
  later,
  losesData,
  outage,
  unchecked,
} from '../../../../contract/operate/findingCatalog.ts';

/** Texts for the guests that a recovery moves to another node with their shared disks. */
export const sharedDiskMessages = defineFindings('sharedDisks', {
  allMoved:
    '{count} of {total} {total:guest|guests} can be moved to other nodes without a backup, with {memory} of memory.',
  movedCount:
    '{count} {count:keeps its|keep their} disks on shared storage, and {count:needs|need} no backup.',
  readyStatus: 'Ready to move',
  waitingStatus: 'Waiting for root',
  movedStatus: 'Moved',
  confirm: losesData(
    'Second copy',
    'Disks will be destroyed if {node} still runs its guests',
    'If {node} still runs a guest, a second copy will destroy its disks. Confirm that {node} is powered off and will stay off.',
  ),
  needsRoot: later(
    'Next step',
    'Paste one block as root',
    'The run will show one block for root, which moves the configuration files. It then starts the guests that were running.',
  ),
  runBlock:
    'Paste this block into a root shell on {node}, or on another online node of the cluster. The run is waiting for it.',
  clusterNameUnknown: 'The cluster did not report its name.',
  unsafeValue:
    "The block for root cannot be built, because a name or an ID from Proxmox contains a control character. Check the cluster's name, its storages and the guests' settings.",
  keepsOriginalOff: informs(
    'Original',
    'Will stay off',
    'The block for root will turn off Start at boot for its original, so that it stays off when {node} returns.',
  ),
  diskIsWritten:
    'No guest can be recovered from {node}, because {volume} of {guest} is still being written. {node} is probably cut off from the cluster, but not from its storage. Power it off, wait a minute, and plan again.',
  keepsDisks: informs(
    'Disks',
    'Kept on {storages}',
    'It keeps its disks on {storages}, and needs no backup.',
  ),
  notMovable: informs('Not moved', '{reason}', 'It cannot be moved to another node. {reason}'),
  configUnknown: 'Its configuration was not read before its node went offline.',
  diskIsLocal: '{key} is on {place}, which is not shared storage.',
  deviceIsLocal: '{key} is a device of {node}.',
  onlyWithinCluster:
    'Only the guests of one lost node can be moved, within their cluster and not in a drill.',
  nodeIsOnline: informs('Original', '{node} is online', '{node} is online, so this guest stays there.'),
  leftToHa: informs('HA', 'Will recover it', 'HA will recover this guest on another node.'),
  haUnknown: 'Its HA state could not be read. Check that the API token has Sys.Audit, and plan again.',
  haHoldsIt: 'HA reports it as {state}, and will not recover it. Remove it from HA, and plan again.',
  haDisarmed: 'HA is disarmed, so it cannot release this guest. Arm HA, and plan again.',
  haWillStop: outage(
    'HA state',
    'Will be stopped',
    'Its HA state will be set to stopped, because HA would otherwise start it.',
  ),
  locked:
    'It has the lock "{lock}", so it cannot start. Choose not to start it, and unlock it on its new node once you have checked it.',
  noNode: 'No online node can take it. Choose a node that is online and not in maintenance.',
  storageUnusable: '{storage} is not available on {node}. Repair that storage, or choose another node.',
  diskUnconfirmed: '{node} could not confirm that {volume} exists. Check its storage, and plan again.',
  disksHidden: unchecked('Disks', 'Not checked', 'It was not checked that its disks still exist.'),
  needUnchecked: unchecked(
    'Start',
    '{name} not checked on {node}',
    'It needs {name}, which was not checked on {node}.',
  ),
  filesUnchecked: unchecked(
    'Images and scripts',
    'Not checked on {node}',
    'Its ISO images and scripts are not known, and were not checked on {node}. They are checked before its start.',
  ),
});

/** What the block for `root` prints. */
export const moveBlockMessages = defineMessages('moveBlock', {
  nothingMoved: 'Nothing was moved.',
  otherCluster: 'This node is not in the cluster {cluster}.',
  noQuorum: 'This node has no quorum.',
  isMember: '{node} is not offline.',
  wasBack: '{node} has been online since the recovery began. Plan the recovery again.',
  noAddress: 'The address of {node} is not known, so it cannot be checked.',
  responds: '{node} still responds. Power it off first.',
  targetOffline: 'The node that should receive it is offline. Plan the recovery again.',
  elsewhere: 'It is no longer on {node}. Plan the recovery again.',
  otherGuest: 'This is not the guest that the recovery has planned for.',
  otherDisks:
    'It has a disk that the plan did not check. Cancel the recovery, and repeat it without this guest.',
  otherOriginal: 'This is not the guest that the recovery restores, so its Start at boot was not changed.',
  keepOffFailed: 'Its Start at boot could not be turned off. Paste the block again.',
  moveFailed: 'Its file could not be moved. Paste the block again.',
  done: 'The guests are on their new nodes. The recovery will start them. If it has paused, resume it.',
});
