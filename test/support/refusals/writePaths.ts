import { randomUUID } from 'node:crypto';
import { routePath } from '../../../src/contract/http/routeDefinition.ts';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import type { DrainPlan, MaintenanceCheck } from '../../../src/contract/operate/drain.ts';
import { operationRoutes, type RootCommand } from '../../../src/contract/operate/operationRoutes.ts';
import { requestsPath } from '../alarmLifecycle/freeSpace.ts';
import { operate } from '../alarmLifecycle/operate.ts';
import type { Site } from '../alarmLifecycle/site.ts';
import { nodeOf } from '../alarmLifecycle/steps.ts';
import { answerOf, checkStep } from './attempts.ts';
import type { Answer, Attempt } from './scenario.ts';

/** The ways in which a change reaches Proxmox. */

/** `previews` change nothing. `executions` make the change unless it is refused. */
export interface WritePath {
  readonly title: string;
  readonly previews: Readonly<Record<string, Attempt>>;
  readonly executions?: Readonly<Record<string, Attempt>>;
}

export const pluginKey = 'key-of-the-netbox-plugin-0123456789';
const cluster = 'sim';

function resultOf({ results }: IntentRun): Answer {
  const first = results.find(({ status }) => status !== 'skipped') ?? results[0];
  return {
    code: first?.status === 'succeeded' ? null : (first?.reason ?? 'failed'),
    message: first?.message,
  };
}

export function byOperation(verb: string, subject: number | object, options: object = {}): WritePath {
  const step = { verb, ...(typeof subject === 'number' ? { vmid: subject } : subject), options };
  return {
    title: verb,
    previews: {
      check: checkStep(step),
      'command for root': (site) =>
        answerOf<RootCommand>(
          site.send('POST', operationRoutes.rootCommand.path, { cluster, steps: [step] }),
          ({ command, results }) => ({
            code: command === null ? (results[0]?.reason ?? 'no command') : null,
          }),
        ),
    },
    executions: { run: async (site) => resultOf(await operate(site, [step])) },
  };
}

/** Forms send the same requests as documents. */
export function byDocument(vmid: number, fields: object, key?: string): WritePath {
  const diffsOf = (site: Site) => [
    { op: 'update', kind: 'qemu', payload: { vmid, node: nodeOf(site, vmid), ...fields } },
  ];
  return {
    title: `${key ? 'a change from NetBox' : 'a document'} with ${JSON.stringify(fields)}`,
    previews: {
      plan: (site) =>
        answerOf<PlanReply>(
          site.send('POST', '/intent/plan', { cluster, diffs: diffsOf(site) }, key),
          ({ verdicts: [first] }) => ({
            code: first?.verdict === 'blocked' ? first.reason : null,
            message: first?.message,
          }),
        ),
    },
    executions: {
      apply: (site) =>
        answerOf(
          site.send(
            'POST',
            `/intent/apply?cluster=${cluster}`,
            { run_uuid: randomUUID(), diffs: diffsOf(site) },
            key,
          ),
          resultOf,
        ),
    },
  };
}

/** Creates an approval request, and withdraws it. */
export function byRequest(action: string, vmid: number, fieldsOf: (site: Site) => object): WritePath {
  const request: Attempt = async (site) => {
    const reply = site.send('POST', requestsPath, {
      action,
      cluster,
      vmid,
      node: nodeOf(site, vmid),
      kind: 'qemu',
      ...fieldsOf(site),
    });
    const { id } = JSON.parse((await reply).body);
    if (id !== undefined) await site.request('POST', `${requestsPath}/${id}/reject`, { reason: 'withdrawn' });
    return answerOf(reply);
  };
  return { title: `a request for ${action}`, previews: { request } };
}

/** A drain's plan has no codes, so `code` stands for a reason that matches. */
export function byDrain(vmid: number, code: string, reason: RegExp): WritePath {
  const plan: Attempt = (site) =>
    answerOf<DrainPlan>(
      site.send('GET', routePath(operationRoutes.drainPlan.path, { cluster, node: nodeOf(site, vmid) })),
      ({ steps }) => ({
        code: steps.some(
          (step) => step.vmid === vmid && step.target === null && reason.test(step.reason ?? ''),
        )
          ? code
          : null,
      }),
    );
  return { title: 'a drain', previews: { plan } };
}

/** As for a drain, `code` stands for a blocker that matches. */
export function byRollingUpdate(node: string, code: string, reason: RegExp): WritePath {
  const preview: Attempt = (site) =>
    answerOf<{ blockers: unknown }>(
      site.send('POST', '/rolling-updates/preview', { cluster, mode: 'reboot', nodes: [node] }),
      ({ blockers }) => ({
        code: reason.test(JSON.stringify(blockers)) ? code : null,
        message: JSON.stringify(blockers),
      }),
    );
  return { title: 'a rolling update', previews: { preview } };
}

/** The check that precedes the command for maintenance mode. */
export const checkMaintenance =
  (node: string, action: 'enable' | 'disable'): Attempt =>
  (site) =>
    answerOf<MaintenanceCheck>(
      site.send(
        'GET',
        `${routePath(operationRoutes.maintenanceCheck.path, { cluster, node })}?action=${action}`,
      ),
      ({ refusal, warnings }) => refusal ?? { code: null, warnings },
    );

export function byMaintenance(node: string, action: 'enable' | 'disable'): WritePath {
  return { title: `maintenance mode (${action})`, previews: { check: checkMaintenance(node, action) } };
}
