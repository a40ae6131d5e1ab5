import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { storageUserMessages as messages } from '../../../../src/aggregator/changes/checks/feasibility/storageUserMessages.ts';
import { queryRoutes } from '../../../../src/contract/fleet/queryRoutes.ts';
import { routePath } from '../../../../src/contract/http/routeDefinition.ts';
import { intentRoutes } from '../../../../src/contract/intent/intentRoutes.ts';
import type { IntentRun } from '../../../../src/contract/intent/run.ts';
import type { GuestQueryResult } from '../../../../src/contract/model/fleetQueries.ts';
import { drainPlanSchema } from '../../../../src/contract/operate/drain.ts';
import {
  operationRoutes,
  type StepCheck,
  toWireStep,
} from '../../../../src/contract/operate/operationRoutes.ts';
import type { RollingPreview } from '../../../../src/contract/rolling/rollingPreview.ts';
import type { RollingUpdate } from '../../../../src/contract/rolling/rollingUpdate.ts';
import { parseWire } from '../../../../src/contract/wireNames.ts';
import { drainSteps } from '../../../../src/ui/operations/drainText.ts';
import { sortForRun } from '../../../../src/ui/operations/runOrder.ts';
import { requestsPath } from '../../../support/alarmLifecycle/freeSpace.ts';
import { beginRun, finishRun, operate } from '../../../support/alarmLifecycle/operate.ts';
import type { Site } from '../../../support/alarmLifecycle/site.ts';
import { nodeOf } from '../../../support/alarmLifecycle/steps.ts';
import { answerOf } from '../../../support/refusals/attempts.ts';
import { withSite } from '../../../support/refusals/describeRefusals.ts';

const cluster = 'sim';
const node = 'sim-n03';
/** It shares its node with the last user. */
const server = 102;
const users = [100, 101, 103, 104, 105];
const allGuests = [...users, server].sort();

/** Runs a test on three nodes whose guests keep their disks on a share of VM 102. */
function withNas(test: (site: Site) => Promise<unknown>, { canMigrate = false } = {}): Promise<void> {
  const prepare = (site: Site): void => {
    const address = '192.0.2.50';
    site.storage('nas').configuration.server = address;
    site.guest(server).config.set('ipconfig0', `ip=${address}/24`);
    if (!canMigrate) site.guest(server).config.set('hostpci0', '0000:01:00.0');
  };
  return withSite({ prepare }, test);
}

async function check(site: Site, ...steps: object[]): Promise<StepCheck[]> {
  const { path } = operationRoutes.check;
  return (await site.request<{ results: StepCheck[] }>('POST', path, { cluster, steps })).results;
}

/** Returns the findings about the users of a storage, anywhere in a reply. */
const codesIn = (reply: unknown): string[] => [...new Set(JSON.stringify(reply).match(/storageUsers\.\w+/g))];
const shutdownOf = (vmid: number) => ({ verb: 'shutdown', vmid });
const acceptsFreeze = { accept_risks: ['storage_users'] };
const nodePath = ({ path }: { readonly path: string }): string => routePath(path, { cluster, node });
const planDrain = async (site: Site) =>
  parseWire(drainPlanSchema, await site.request('GET', nodePath(operationRoutes.drainPlan))).data ??
  assert.fail('no plan');
const stoppedVmids = (site: Site): number[] =>
  site.guests.flatMap(({ vmid, status }) => (status === 'stopped' ? vmid : []));

/** Asserts that no user runs at any time while the server does not. The share is unavailable meanwhile. */
async function watch(site: Site, isDone: () => Promise<boolean>): Promise<void> {
  for (let round = 0; !(await isDone()); round += 1) {
    assert.ok(round < 600, 'the run did not end');
    const stopped = stoppedVmids(site);
    site.storage('nas').isUnreachable = stopped.includes(server);
    if (stopped.includes(server)) assert.deepEqual(stopped, allGuests);
    await site.clock.advance(2_000);
  }
}

describe('a guest that serves a storage', function () {
  this.timeout(120_000);

  it('is not stopped in any way unless the call accepts that its users freeze', () =>
    withNas(async (site) => {
      const { freeze, freezeBriefly, loseStorage } = messages;
      for (const [step, format] of [
        [shutdownOf(server), freeze],
        [{ verb: 'stop', vmid: server }, freeze],
        [{ verb: 'suspend', vmid: server }, freeze],
        [{ verb: 'reboot', vmid: server }, freezeBriefly],
        [{ verb: 'reset', vmid: server }, freezeBriefly],
        [{ verb: 'backup', vmid: server, options: { storage: 'pbs', mode: 'stop' } }, freezeBriefly],
        [{ verb: 'reboot_node', node }, freeze],
        [{ verb: 'shut_down_node', node }, freeze],
      ] as const) {
        const [result] = await check(site, step);
        const finding = result?.ranked_findings?.find(({ code }) => code === format.code);
        assert.deepEqual([finding?.risk, result?.reason], ['storage_users', 'risk_not_accepted'], step.verb);
      }
      const plan = (op: string, fields: object) =>
        site.request('POST', '/intent/plan', {
          cluster,
          diffs: [{ op, kind: 'qemu', payload: { vmid: server, node, ...fields } }],
        });
      assert.deepEqual(codesIn(await plan('update', { ha: { state: 'stopped' } })), [freeze.code]);
      assert.deepEqual(codesIn(await plan('delete', {})), [loseStorage.code]);
      const request = { cluster, node, vmid: server, kind: 'qemu', action: 'destroy' };
      assert.deepEqual(
        codesIn(await site.request('POST', intentRoutes.previewApprovalRequest.path, request)),
        [loseStorage.code],
      );
    }));

  it('causes no warning for another guest, or about users that stop first', () =>
    withNas(async (site) => {
      assert.deepEqual(codesIn(await check(site, ...[...users, server].map(shutdownOf))), []);
      assert.deepEqual(codesIn(await check(site, { verb: 'reboot_node', node: 'sim-n02' })), []);
      assert.deepEqual(codesIn(await check(site, ...[server, ...users].map(shutdownOf))), [
        messages.freeze.code,
      ]);
      await operate(site, users.map(shutdownOf));
      assert.equal((await operate(site, [shutdownOf(server)])).overall, 'succeeded');
    }));

  it('comes last in a bulk shutdown, and first in a bulk start', () =>
    withNas(async (site) => {
      await site.run(70_000);
      const { guests } = await site.request<GuestQueryResult>('GET', queryRoutes.guestStates.path);
      const orderOf = (operation: 'start' | 'shutdown') =>
        sortForRun(operation, guests, ({ storageServers = [] }) => storageServers).map(({ vmid }) => vmid);
      assert.deepEqual(orderOf('start'), [server, ...users]);
      assert.deepEqual(orderOf('shutdown'), [...[...users].reverse(), server]);
    }));

  it('is migrated by a drain if it can be', () =>
    withNas(
      async (site) => {
        const plan = await planDrain(site);
        assert.deepEqual(
          [plan.steps.map(({ action }) => action), codesIn(plan)],
          [['migrate', 'migrate'], []],
        );
      },
      { canMigrate: true },
    ));

  it('is otherwise left to the user by a drain', () =>
    withNas(async (site) => {
      const plan = await planDrain(site);
      assert.deepEqual(codesIn(plan), [messages.freeze.code]);
      assert.deepEqual(
        drainSteps(plan).map(({ operation, vmid }) => [operation, vmid]),
        [['migrate', 105]],
      );
    }));

  it('stops after its users in a drain that includes them, and starts before them on return', () =>
    withNas(async (site) => {
      const run = async (steps: readonly object[], drainNode?: string): Promise<void> => {
        const body = { run_uuid: randomUUID(), cluster, steps, at_once: 4, drain_node: drainNode };
        await watch(
          site,
          async () => (await site.request<IntentRun>('POST', '/operate', body)).state === 'done',
        );
        await site.run(40_000);
      };
      const readReturn = async () =>
        (await site.request<{ steps: { vmid: number }[] }>('GET', nodePath(operationRoutes.returnPlan)))
          .steps;
      await run(drainSteps(await planDrain(site), [server], [], true).map(toWireStep), node);
      assert.deepEqual(stoppedVmids(site), allGuests);
      const steps = await readReturn();
      assert.equal(steps[0]?.vmid, server);
      await run(steps);
      assert.deepEqual(stoppedVmids(site), []);
      await operate(site, [shutdownOf(101)]);
      assert.deepEqual(await readReturn(), []);
    }));

  it('delays the start of a user until its storage is back', () =>
    withNas(async (site) => {
      await operate(site, [shutdownOf(100), { ...shutdownOf(server), options: acceptsFreeze }]);
      await operate(site, [{ verb: 'start', vmid: server }]);
      site.storage('nas').isUnreachable = true;
      const read = beginRun(site, [{ verb: 'start', vmid: 100 }]);
      await read();
      await site.run(60_000);
      assert.notEqual((await read()).state, 'done');
      site.storage('nas').isUnreachable = false;
      assert.equal((await finishRun(site, read)).results[0]?.status, 'succeeded');
    }));

  it('lets the check of a start pass for a user that follows it', () =>
    withNas(async (site) => {
      await operate(site, [shutdownOf(100), { ...shutdownOf(server), options: acceptsFreeze }]);
      site.storage('nas').isUnreachable = true;
      await site.run(20_000);
      const verdictOf = async (...vmids: number[]) =>
        (await check(site, ...vmids.map((vmid) => ({ verb: 'start', vmid, options: {} })))).at(-1)?.verdict;
      assert.deepEqual([await verdictOf(100), await verdictOf(server, 100)], ['refused', 'ready']);
    }));

  const previewReboot = (site: Site, options = {}) =>
    site.request<RollingPreview>('POST', '/rolling-updates/preview', {
      cluster,
      mode: 'reboot',
      nodes: [node],
      ...options,
    });

  it('is left out of a rolling update that neither stops its users nor accepts the risk', () =>
    withNas(async (site) => {
      const preview = await previewReboot(site);
      assert.deepEqual([codesIn(preview), preview.shutdown_vmids], [[messages.freeze.code], [server]]);
      const start = (fields: object) =>
        answerOf(
          site.send('POST', '/rolling-updates', {
            cluster,
            run_uuid: 'update',
            preview_id: preview.preview_id,
            allow_shutdown: [server],
            ...fields,
          }),
        );
      assert.equal((await start({})).code, 'risk_not_accepted');
      assert.equal((await start(acceptsFreeze)).code, null);
      for (let round = 0; round < 100 && stoppedVmids(site).length === 0; round += 1) await site.run(5_000);
      assert.deepEqual(stoppedVmids(site), [server]);
    }));

  it('is deleted only by an approval that accepts the risk to its users', () =>
    withNas(async (site) => {
      await site.request('PATCH', '/intent/settings', {
        intent_apply_authorization_self_approve_allowed: true,
      });
      const target = { node, vmid: server, kind: 'qemu' };
      const { id } = await site.request<{ id: number }>('POST', requestsPath, { cluster, ...target });
      const approve = (fields: object) =>
        answerOf(site.send('POST', `${requestsPath}/${id}/approve`, { ...target, ...fields }));
      assert.equal((await approve({})).code, 'risk_not_accepted');
      assert.equal((await approve(acceptsFreeze)).code, null);
    }));

  it('is down only while its users are, if a rolling update may stop them', () =>
    withNas(async (site) => {
      const preview = await previewReboot(site, { stop_users: true });
      const { preview_id, shutdown_vmids: allow_shutdown } = preview;
      assert.deepEqual(
        [codesIn(preview), [...allow_shutdown].sort()],
        [[messages.stopWithServer.code], allGuests],
      );
      await site.request('POST', '/rolling-updates', {
        cluster,
        run_uuid: 'update',
        preview_id,
        allow_shutdown,
      });
      const read = () => site.request<RollingUpdate>('GET', '/rolling-updates/update');
      let wasStopped = false;
      await watch(site, async () => {
        wasStopped ||= stoppedVmids(site).includes(server);
        const run = await read();
        assert.notEqual(run.state, 'paused', JSON.stringify(run));
        return run.state === 'succeeded';
      });
      assert.deepEqual(
        [wasStopped, stoppedVmids(site), nodeOf(site, 105), (await read()).leftovers],
        [true, [], node, []],
      );
    }));
});
