import assert from 'node:assert/strict';
import type { RecoveryChoices, RecoveryPlan } from '../../../src/contract/operate/recovery.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import { attachBackups, reinstall } from '../../../src/simulator/world/disasters.ts';
import type { Step } from '../alarmLifecycle/scenario.ts';
import { operate, wait } from '../alarmLifecycle/steps.ts';
import { enableAllWrites, recover, returnReadOnly, setPower } from '../recovery/recover.ts';
import { answerOf } from './attempts.ts';
import type { Attempt } from './scenario.ts';

/** Stages the loss and the recovery of guests. */

export const toSpare = { source: 'sim', target: 'spare' };
export const inPlace = { source: 'sim', target: 'sim' };

/** Adds an empty host that can read the backups. */
export const addSpare: Step = (site) => {
  site.addSpare({ nodes: 1, guests: 0 });
  attachBackups(site.spare.actualState, site.actualState, 'pbs');
};

export const saveGuests: Step = [
  enableAllWrites,
  wait(30_000),
  (site) => site.request('GET', '/fleet/backups'),
];
export const loseSite: Step = (site) => setPower(site, false, site.nodes, 30_000);
export const returnSite: Step = (site) => returnReadOnly(site, site.nodes, 200_000);
export const reinstallSite: Step = [({ actualState }) => reinstall(actualState), wait(60_000)];
export const recoverTo =
  (choices: RecoveryChoices): Step =>
  (site) =>
    recover(site, choices);

/** Stops a guest of the first cluster, and turns off its Start at boot. */
export const keepOff = (vmid: number): Step => [
  operate(vmid, 'config', { onboot: 0 }),
  operate(vmid, 'status/stop'),
];

/** VM 100 runs on the spare host, and its original has returned and is off. */
export const recoverAndReturn: Step = [saveGuests, loseSite, recoverTo(toSpare), returnSite, keepOff(100)];

/** Calls the API of the copy on the spare host. */
export const onCopy = (action: string, params: PveParams = {}): Step => [
  ({ spare }) =>
    spare.operatorApi.write(
      action === 'config' ? 'PUT' : 'POST',
      `/nodes/spare-n01/qemu/100/${action}`,
      params,
    ),
  wait(10_000),
];

export const loseSpare: Step = [
  ({ spare }) => spare.command((world, nowMs) => world.setNodePower('spare-n01', false, nowMs)),
  wait(30_000),
];

export const disconnect =
  (vmid: number): Step =>
  (site) => {
    const { config } = site.guest(vmid);
    config.set('net0', `${config.get('net0')},link_down=1`);
  };

/** Asks whether a recovery would restore a guest. `isConfirmed`: a person confirms that the source is off. */
export const planGuest =
  (choices: RecoveryChoices, vmid = 100, isConfirmed = false): Attempt =>
  (site) =>
    answerOf<RecoveryPlan>(site.send('POST', '/operate/recovery-plan', { choices }), (plan) => {
      const guest = plan.guests.find((row) => row.vmid === vmid);
      if (guest === undefined) return { code: 'not_listed' };
      const { status, findings } = guest;
      if (status === 'standby')
        return findings.find(({ code }) => code === 'original_active') ?? assert.fail();
      if (status !== 'ready') return findings[0] ?? { code: status };
      if (plan.confirmation !== null && !isConfirmed) return { code: 'confirmation_required' };
      return plan.blockers[0] ?? { code: null, warnings: findings.map(({ message }) => message) };
    });
