import assert from 'node:assert/strict';
import type { movedDiskRules } from '../../../../../src/aggregator/changes/checks/guards/guestData/movedDiskRules.ts';
import {
  backupServer,
  local,
  localZfs,
  nfs,
} from '../../../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { Site } from '../../../../support/alarmLifecycle/site.ts';
import { powerOff, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { putDisk } from '../../../../support/putGuest.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import { failRead } from '../../../../support/refusals/withholdings.ts';

const diskOf = (site: Site): string => site.guest(100).config.get('scsi0') ?? assert.fail();
const move = {
  site: { nodes: 1, guests: 2, spec: { storages: [local, localZfs, nfs, backupServer] } },
  attempt: checkStep({ verb: 'move_disk', vmid: 100, options: { disk: 'scsi0', storage: 'local-zfs' } }),
  code: 'disk_shared',
};

describeRefusals<typeof movedDiskRules>('deleting the source of a moved disk', {
  used: {
    ...move,
    hazards: { 'another guest has attached it': (site) => site.guest(101).config.set('scsi5', diskOf(site)) },
  },
  declaredShared: {
    ...move,
    hazards: {
      'it is marked as shared': (site) => site.guest(100).config.set('scsi0', `${diskOf(site)},shared=1`),
      'it belongs to another VMID': (site) =>
        site.guest(100).config.set('scsi0', putDisk(site.actualState, 101, 'nas').volid),
    },
  },
  guestsUnreadable: {
    ...move,
    site: { ...move.site, nodes: 3 },
    code: 'volume_use_unknown',
    hazards: {
      'another guest is on an offline node': [powerOff(1), wait(30_000)],
      'another guest cannot be read': [failRead('guestPending', /101/), failRead('guestConfig', /101/)],
    },
  },
});
