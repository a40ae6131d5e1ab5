import type { Originals } from '../../../../../src/contract/operate/recovery.ts';
import { sendDestroy } from '../../../../../src/pve/pveClient.ts';
import { minuteMs, operate, wait } from '../../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import {
  addSpare,
  loseSite,
  loseSpare,
  onCopy,
  recoverTo,
  returnSite,
  saveGuests,
  toSpare,
} from '../../../../support/refusals/recoveredGuests.ts';
import type { Attempt } from '../../../../support/refusals/scenario.ts';

const retire: Attempt = (site) =>
  answerOf<Originals>(site.send('GET', '/operate/clusters/sim/originals'), ({ originals: [first] }) => ({
    code: first?.actions.length ? null : 'left_alone',
  }));

describeRefusals('retiring an original', {
  mayBeTheOnlyCopy: {
    site: { nodes: 1, guests: 1 },
    prepare: addSpare,
    stage: [saveGuests, loseSite, recoverTo(toSpare), returnSite],
    attempt: retire,
    code: 'left_alone',
    hazards: {
      'it runs, and its copy does not': onCopy('status/stop'),
      'its copy was deleted': [
        onCopy('status/stop'),
        ({ spare }) => spare.operatorApi[sendDestroy]('/nodes/spare-n01/qemu/100'),
        wait(minuteMs),
      ],
      'its copy cannot be reached': loseSpare,
      'a guest with the same name has its VMID': (site) =>
        site
          .guest(100)
          .config.set('smbios1', 'uuid=00000000-0000-4000-8000-000000000001')
          .set('net0', 'virtio=BC:24:11:AB:CD:EF,bridge=vmbr0'),
    },
    harmless: { 'both are stopped': [onCopy('status/stop'), operate(100, 'status/stop')] },
  },
});
