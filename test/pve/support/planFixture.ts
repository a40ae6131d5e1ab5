import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import type { IntentDiff } from '../../../src/contract/intent/diff.ts';
import {
  type CreationSource,
  creationSourcesSchema,
  guestSettingsSchema,
} from '../../../src/contract/intent/guidedChanges.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { Guest } from './guest.ts';
import type { Lab } from './lab.ts';

/** Returns helpers that plan and apply changes. Guests passed to `track` are destroyed after each test. */
export function planFixture(lab: Lab) {
  const { aggregator } = lab;
  const { cluster } = aggregator;
  const base = `/intent/clusters/${cluster}`;
  let guests: Guest[] = [];
  afterEach(async () => {
    await lab.destroy(...guests);
    guests = [];
  });

  function track(guest: Guest): Guest {
    guests.push(guest);
    return guest;
  }

  const plan = async (...diffs: IntentDiff[]) =>
    parseResponse(planReplySchema, await aggregator.ok('POST', '/intent/plan', { cluster, diffs }));
  const settingsOf = async ({ vmid }: Guest) =>
    parseResponse(guestSettingsSchema, await aggregator.ok('GET', `${base}/guests/${vmid}/settings`));
  const update = ({ kind, vmid }: Guest, fields: object): IntentDiff => ({
    op: 'update',
    kind,
    payload: { vmid, ...fields },
  });

  async function apply(...diffs: IntentDiff[]) {
    const { permitted, plan_hash, verdicts, blockers } = await plan(...diffs);
    assert.ok(permitted, JSON.stringify({ blockers, verdicts }));
    const run_uuid = randomUUID();
    await aggregator.ok('POST', `/intent/apply?cluster=${cluster}&wait=false`, {
      run_uuid,
      plan_hash,
      diffs,
    });
    return (await aggregator.waitForRun(run_uuid)).results;
  }

  async function findSource({ kind }: Guest, matches: (source: CreationSource) => boolean) {
    const reply = await aggregator.ok('GET', `${base}/creation-sources?kind=${kind}`);
    return parseResponse(creationSourcesSchema, reply).sources.find(matches);
  }

  return { base, track, plan, settingsOf, update, apply, findSource };
}
