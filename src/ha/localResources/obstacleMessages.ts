import { defineFindings, losesData, outage, risky } from '../../contract/operate/findingCatalog.ts';

/** What a guest lacks for its next start. */
export const obstacleMessages = defineFindings('startObstacle', {
  storageMissing: 'Its {key} is on the storage {name}, which {node} does not have.',
  storageDisabled: 'Its {key} is on the storage {name}, which is disabled.',
  storageContent: 'Its {key} is on the storage {name}, which does not allow the content type {detail}.',
  storageInactive: 'Its {key} is on the storage {name}, which is not active on {node}.',
  volumeMissing: 'Its {key} names {name}, which does not exist.',
  volumeMissingOnNode: 'Its {key} names {name}, which does not exist on {node}.',
  bridge: 'Its {key} uses the bridge {name}, which was not found on {node}.',
  mapping: 'Its {key} uses the resource mapping {name}, which has no device on {node}.',
  mappingInvalid: 'Its {key} uses the resource mapping {name}, for which {node} reports "{detail}".',
  unknown: 'Its {key} needs {name}, which is missing.',
  wouldStayDown: outage('Restart', 'Will not start again', '{guest} could not start again. {reason}'),
  stopLosesData: risky(
    'data_loss',
    losesData(
      'Data',
      'The last copy of a disk may be lost',
      'Do not stop {guest}. {reason} The running guest may hold the last copy of that disk, so first copy its data out from inside the guest.',
    ),
  ),
});
