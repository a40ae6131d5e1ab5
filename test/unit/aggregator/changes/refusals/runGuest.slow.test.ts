import type { runRules } from '../../../../../src/aggregator/changes/checks/guards/duplicates/runRules.ts';
import { guardMessages as messages } from '../../../../../src/aggregator/changes/checks/guards/guardMessages.ts';
import { sendDestroy } from '../../../../../src/pve/pveClient.ts';
import type { Step } from '../../../../support/alarmLifecycle/scenario.ts';
import { perform } from '../../../../support/alarmLifecycle/scenario.ts';
import {
  destroy,
  isolate,
  minuteMs,
  nodeOf,
  operate,
  powerOff,
  powerOn,
  restartAggregator,
  wait,
} from '../../../../support/alarmLifecycle/steps.ts';
import { messagePattern } from '../../../../support/messagePattern.ts';
import { planFor, startPlan } from '../../../../support/recovery/recover.ts';
import { checkStep } from '../../../../support/refusals/attempts.ts';
import { describeRefusals } from '../../../../support/refusals/describeRefusals.ts';
import {
  addSpare,
  disconnect,
  inPlace,
  keepOff,
  loseSite,
  loseSpare,
  onCopy,
  recoverAndReturn,
  recoverTo,
  saveGuests,
  toSpare,
} from '../../../../support/refusals/recoveredGuests.ts';
import { failRead, showOnly } from '../../../../support/refusals/withholdings.ts';

const startCopy = checkStep({ verb: 'start', vmid: 100 }, 'spare');
const startOriginal = checkStep({ verb: 'start', vmid: 100 });
const runOriginal = operate(100, 'status/start');
const deleteCopy: Step = [
  ({ spare }) => spare.operatorApi[sendDestroy]('/nodes/spare-n01/qemu/100'),
  wait(2 * minuteMs),
];
const replaceOriginal: Step = (site) => site.guest(100).config.set('meta', 'creation-qemu=9.0.0,ctime=1');
const addToHa =
  (state: string): Step =>
  (site) =>
    site.operatorApi.write('POST', '/cluster/ha/resources', { sid: 'vm:100', state });

/** The guests of a cluster are saved only while its backup jobs can be read. */
const failSpareJobs: Step = ({ spare }) => spare.faults.set({ kind: '500', path: '/cluster/backup' });
const stopSavingSpare: Step = [failSpareJobs, restartAggregator, wait(30_000)];
const loseSpareAndRestart: Step = [loseSpare, restartAggregator, wait(30_000)];

const bothStopped = {
  site: { nodes: 1, guests: 1, storage: 'local-zfs' } as const,
  prepare: addSpare,
  stage: [recoverAndReturn, onCopy('status/stop'), onCopy('config', { onboot: 0 })],
  code: 'other_copy_active',
};

/** Pauses a recovery between its restore and its start. */
const pauseRecovery: Step = async (site) => {
  const { run_uuid: id } = await startPlan(site, await planFor(site, toSpare));
  await site.clock.advance(1_000);
  await site.request('POST', `/intent/runs/${id}/pause`);
  await site.run(2 * minuteMs);
};

describeRefusals<typeof runRules>('letting a recovered guest or its original run', {
  running: [
    {
      ...bothStopped,
      attempt: startCopy,
      message: messagePattern(messages.running),
      hazards: {
        'the original runs': runOriginal,
        'the original is paused': [runOriginal, operate(100, 'status/suspend')],
        'the original runs with a new MAC address': [
          runOriginal,
          (site) => site.guest(100).config.set('net0', 'virtio=BC:24:11:AB:CD:EF,bridge=vmbr0'),
        ],
        'only one of its network devices is disconnected': [
          disconnect(100),
          operate(100, 'config', { net1: 'virtio,bridge=vmbr0' }),
          runOriginal,
        ],
      },
      harmless: {
        'the original runs without a network': [disconnect(100), runOriginal],
        'another guest has its VMID': [runOriginal, replaceOriginal],
        'the stopped original has Start at boot': operate(100, 'config', { onboot: 1 }),
        'the original was deleted': destroy(100),
        'its host is off again': [runOriginal, loseSite],
      },
    },
    {
      ...bothStopped,
      attempt: startOriginal,
      hazards: { 'the copy runs': onCopy('status/start') },
      harmless: {
        'the guest would start without a network': [onCopy('status/start'), disconnect(100)],
        'the guest only has the VMID of the original': [onCopy('status/start'), replaceOriginal],
      },
    },
  ],
  startedByHa: {
    ...bothStopped,
    attempt: startCopy,
    message: messagePattern(messages.haStarts),
    hazards: {
      'HA is going to start the original': [
        addToHa('stopped'),
        wait(minuteMs),
        (site) => site.operatorApi.write('PUT', '/cluster/ha/resources/vm:100', { state: 'started' }),
      ],
    },
    harmless: { 'HA keeps the original stopped': [addToHa('stopped'), wait(minuteMs)] },
  },
  isolated: {
    site: { guests: 2, storage: 'local-zfs', addressing: 'everyNode' },
    stage: [
      saveGuests,
      powerOff(1),
      wait(minuteMs),
      recoverTo({ ...inPlace, source_node: 'sim-n02' }),
      operate(102, 'status/stop'),
    ],
    attempt: checkStep({ verb: 'start', vmid: 102 }),
    code: 'other_copy_active',
    message: messagePattern(messages.isolated),
    hazards: {
      'the node of the original runs outside the cluster': [
        powerOn(1),
        wait(3 * minuteMs),
        isolate(1),
        wait(minuteMs),
      ],
    },
  },
  lostDuringRecovery: {
    ...bothStopped,
    stage: [saveGuests, operate(100, 'status/stop'), pauseRecovery],
    attempt: startCopy,
    code: 'confirmation_required',
    hazards: { 'the source is lost during a recovery that needed no confirmation': loseSite },
  },
  unreadable: [
    {
      ...bothStopped,
      attempt: startCopy,
      code: 'other_copy_unknown',
      hazards: {
        'the token cannot see the original': showOnly(),
        'the status of the original cannot be read': failRead('guestStatus'),
      },
    },
    {
      ...bothStopped,
      stage: [saveGuests, keepOff(100), wait(20_000), failRead('guestStatus'), pauseRecovery],
      attempt: startCopy,
      code: 'other_copy_unknown',
      hazards: {
        'the recovery that confirmed an unreadable original as off has ended': async (site) => {
          const [recovery] = await site.store.recoveries.list();
          await site.request('POST', `/intent/runs/${recovery?.runUuid}/cancel`);
          await site.run(minuteMs);
        },
      },
    },
  ],
  replacementOffline: [
    {
      site: { guests: 2, storage: 'local-zfs', addressing: 'everyNode' },
      stage: [
        saveGuests,
        powerOff(1),
        wait(minuteMs),
        recoverTo({ ...inPlace, source_node: 'sim-n02' }),
        keepOff(102),
        powerOn(1),
        wait(3 * minuteMs),
        keepOff(101),
        (site) => site.refresh(),
        saveGuests,
      ],
      attempt: checkStep({ verb: 'start', vmid: 101 }),
      code: 'other_copy_unknown',
      hazards: {
        'the node of a copy that was saved as stopped has left the cluster': [
          (site) => perform(site, powerOff(site.nodes.indexOf(nodeOf(site, 102)))),
          wait(10 * minuteMs),
        ],
      },
    },
    {
      ...bothStopped,
      attempt: startOriginal,
      code: 'other_copy_unknown',
      hazards: {
        'the copy ran when its host became unreachable': [onCopy('status/start'), saveGuests, loseSpare],
        'the stopped copy had Start at boot': [
          onCopy('config', { onboot: 1 }),
          (site) => site.refresh(),
          saveGuests,
          loseSpare,
        ],
        'only the saved guests show that the copy ran': [
          onCopy('status/start'),
          saveGuests,
          loseSpareAndRestart,
        ],
        'only the last poll shows that the copy ran': [
          saveGuests,
          stopSavingSpare,
          onCopy('status/start'),
          wait(30_000),
          loseSpare,
        ],
      },
      harmless: {
        'the copy was stopped before that': [saveGuests, loseSpare],
        'only the saved guests show that the copy was stopped': [saveGuests, loseSpareAndRestart],
        'only the last poll shows that the copy was stopped': [
          onCopy('status/start'),
          saveGuests,
          stopSavingSpare,
          onCopy('status/stop'),
          wait(30_000),
          loseSpare,
        ],
        'the copy was deleted before that': [deleteCopy, saveGuests, loseSpare],
        'its host is no longer monitored': [
          onCopy('status/start'),
          saveGuests,
          (site) => site.configure({ clusters: site.config.clusters.slice(0, 1) }),
        ],
      },
    },
    {
      ...bothStopped,
      stage: [saveGuests, stopSavingSpare, bothStopped.stage],
      attempt: startOriginal,
      code: 'other_copy_unknown',
      message: messagePattern(messages.replacementOffline),
      hazards: {
        'the saved guests of that host predate the recovery': [onCopy('status/start'), loseSpareAndRestart],
      },
    },
    {
      ...bothStopped,
      prepare: [addSpare, failSpareJobs],
      attempt: startOriginal,
      code: 'other_copy_unknown',
      message: messagePattern(messages.replacementOffline),
      hazards: { 'the guests of that host were never saved': [onCopy('status/start'), loseSpareAndRestart] },
    },
  ],
  replacementStartsAtBoot: {
    ...bothStopped,
    attempt: startOriginal,
    message: messagePattern(messages.replacementStartsAtBoot),
    hazards: { 'the stopped copy has Start at boot': onCopy('config', { onboot: 1 }) },
  },
});

describeRefusals('booting a node', {
  startsSecondCopy: [
    {
      ...bothStopped,
      stage: [bothStopped.stage, onCopy('status/start')],
      attempt: checkStep({ verb: 'reboot_node', node: 'sim-n01' }),
      hazards: { 'the stopped original has Start at boot': operate(100, 'config', { onboot: 1 }) },
      harmless: {
        'it would start without a network': [operate(100, 'config', { onboot: 1 }), disconnect(100)],
      },
    },
    {
      ...bothStopped,
      stage: [bothStopped.stage, runOriginal],
      attempt: checkStep({ verb: 'reboot_node', node: 'spare-n01' }, 'spare'),
      hazards: { 'the stopped copy has Start at boot': onCopy('config', { onboot: 1 }) },
    },
  ],
});
