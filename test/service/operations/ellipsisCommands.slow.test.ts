import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { SharedCommandId } from '../../../src/contract/commandIds.ts';
import { operationNames } from '../../../src/contract/operate/operations.ts';
import { pageActionSchema } from '../../../src/contract/pages/pageElements.ts';
import { operationButton } from '../../../src/domain/text/operationButtons.ts';
import { commandTable } from '../../../src/ui/flows/commandTable.ts';
import { runPageAction } from '../../../src/ui/flows/pageAction.ts';
import { createPage } from '../../../src/ui/flows/pageKinds.ts';
import { pageTypes } from '../../../src/ui/host/pageTypes.ts';
import { UserFacingError } from '../../../src/ui/host/userFacingError.ts';
import { predictionPageKey } from '../../../src/ui/prediction/scenarioKeys.ts';
import { type FlowHarness, openFlows } from '../../support/flows/flowHarness.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

const cluster = 'cluster:main.prod';
const node = 'node:main.prod/px-04';
const guests = (...vmids: number[]): string[] => vmids.map((vmid) => `guest:main.prod/${vmid}`);
/** Guests with and without HA, running and stopped, alone and together, and the other kinds of rows. */
const selections = [
  guests(1060),
  guests(1021),
  guests(1064),
  guests(2020),
  guests(1060, 1061),
  [node],
  [cluster],
  ['rule:main.prod/gpu'],
];

/** Returns the actions of all buttons and links in a page's content whose label ends in an ellipsis. */
function ellipsisActions(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  if ('disabledReason' in value && value.disabledReason) return [];
  const { label, link, action }: { label?: unknown; link?: unknown; action?: unknown } = value;
  return action !== undefined && String(label ?? link).endsWith('…')
    ? [action]
    : Object.values(value).flatMap(ellipsisActions);
}

describe('a label that ends in an ellipsis', () => {
  let service: IntentService;
  let flows: FlowHarness;
  before(async () => {
    service = await startIntentService({ clusters: ['lab', 'prod'] });
    await enableWrites(service, ['prod']);
    flows = await openFlows(service, 'proxmox', 'mira', 'prod');
    Object.assign(flows.context.host, { saveFile: async () => undefined });
  });
  after(async () => {
    flows.dispose();
    await service.stop();
  });

  /** Every change is journaled first. */
  const readJournal = async () => {
    const { status, text } = await service.request('mira', 'GET', '/audit');
    assert.equal(status, 200);
    return text;
  };

  /** Runs actions and cancels every prompt. Returns the names of those that changed something anyway. */
  async function findUnasked(actions: readonly (readonly [string, () => unknown])[]): Promise<string[]> {
    const unasked: string[] = [];
    let journal = await readJournal();
    flows.shown.prompts = [];
    for (const [name, run] of actions) {
      flows.answers.splice(0, flows.answers.length, null, null, null);
      try {
        await run();
      } catch (error) {
        if (!(error instanceof UserFacingError)) throw new Error(`${name}: ${error}`);
      }
      const previous = journal;
      journal = await readJournal();
      if (journal !== previous) unasked.push(name);
    }
    assert.ok(flows.shown.prompts.length > actions.length / 4, 'most actions were refused, not tried');
    return unasked;
  }

  it('asks before its command changes anything', async function () {
    // It runs several hundred commands, which takes minutes on a busy machine.
    this.timeout(600_000);
    const manifest = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));
    const commands: { command: SharedCommandId; title: string }[] = manifest.contributes.commands;
    const actions = commands
      .filter(({ command, title }) => title.endsWith('…') && command in commandTable)
      .flatMap(({ command }) =>
        selections.map(
          (ids) => [`${command} ${ids}`, () => flows.context.host.runCommand(command, ids[0], ids)] as const,
        ),
      );
    assert.deepEqual(await findUnasked(actions), []);
  });

  it('asks before its page action changes anything', async () => {
    const keys = [
      '',
      cluster,
      node,
      ...guests(1060, 1021),
      predictionPageKey({ clusterId: cluster, nodes: ['px-04'], mode: 'maintenance' }),
    ];
    const pages = pageTypes.flatMap((type) =>
      keys.flatMap((key) => createPage(flows.context, type, key) ?? []),
    );
    const buttons = operationNames.flatMap((operation) =>
      [guests(1060), guests(1021), [node]].map((ids) => operationButton(operation, ids)),
    );
    const sources = [
      { content: buttons, page: null },
      ...pages.map((page) => ({ content: page.build(Date.now()), page })),
    ];
    const actions = sources.flatMap(({ content, page }) =>
      ellipsisActions(content).map((value) => {
        const action = pageActionSchema.parse(value);
        return [
          JSON.stringify(action),
          () => (action.kind === 'input' ? page?.handle?.(action) : runPageAction(flows.context, action)),
        ] as const;
      }),
    );
    try {
      assert.ok(actions.length > buttons.length);
      assert.deepEqual(await findUnasked(actions), []);
    } finally {
      for (const page of pages) page.dispose();
    }
  });
});
