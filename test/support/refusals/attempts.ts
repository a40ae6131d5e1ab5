import assert from 'node:assert/strict';
import type { StepCheck } from '../../../src/contract/operate/operationRoutes.ts';
import type { Site } from '../alarmLifecycle/site.ts';
import { clusterKey } from '../alarmSimulation/simulatedCluster.ts';
import type { Answer, Attempt } from './scenario.ts';

/** The attempts that several areas share. */

/** Returns the error of a route as a refusal, or else what `read` makes of its response. A crash is no refusal. */
export async function answerOf<Body>(
  reply: ReturnType<Site['send']>,
  read: (body: Body) => Answer = () => ({ code: null }),
): Promise<Answer> {
  const { statusCode, body } = await reply;
  const parsed = JSON.parse(body);
  if (statusCode < 300) return read(parsed);
  assert.ok(statusCode !== 500 && statusCode !== 429, body);
  return { code: parsed.reason ?? assert.fail(body), message: parsed.detail };
}

/** Checks an operation, such as `{ verb: 'start', vmid: 100 }`. Its notes are the warnings. */
export const checkStep =
  (step: object, cluster = clusterKey): Attempt =>
  (site) =>
    answerOf<{ results: [StepCheck] }>(
      site.send('POST', '/operate/check', { cluster, steps: [step] }),
      ({ results: [{ verdict, reason, message, notes }] }) =>
        verdict === 'ready' ? { code: null, warnings: notes } : { code: reason ?? verdict, message },
    );
