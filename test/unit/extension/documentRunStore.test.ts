import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DocumentRunStore } from '../../../src/extension/intent/documentRunStore.ts';
import type { RunLocation } from '../../../src/ui/plans/intentSession.ts';

type Open = Parameters<DocumentRunStore['record']>[0];
type Services = ConstructorParameters<typeof DocumentRunStore>[0];

describe('DocumentRunStore', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-runs-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const warned: unknown[] = [];
  /** Simulates a separate window, as after a reload. */
  const openWindow = (): DocumentRunStore =>
    new DocumentRunStore({
      runsFile: path.join(folder, 'new', 'runs.json'),
      registry: { ready: Promise.resolve() },
      logger: { warn: (text: string) => warned.push(text) },
    } as unknown as Services);
  const document = (name: string, runUuid: string | null = null, plan: object | null = null) => {
    const resumed: string[] = [];
    const open = {
      uri: { toString: () => `file:///${name}` },
      session: {
        runLocation: runUuid === null ? null : { connectionId: 'office', runUuid },
        plan,
        resume: async ({ runUuid: uuid }: RunLocation) => void resumed.push(uuid),
      },
    } as unknown as Open;
    return { open, resumed };
  };
  const found = async (name: string): Promise<string[]> => {
    const { open, resumed } = document(name);
    await openWindow().restore(open);
    return resumed;
  };

  it('restores a run in a window that opens right after the run started', async () => {
    openWindow().record(document('shop.yaml', 'run-1').open);
    assert.deepEqual(await found('shop.yaml'), ['run-1']);
    assert.deepEqual(await found('other.yaml'), []);
  });

  it('keeps the runs of other windows, and removes a run when a new plan replaces it', async () => {
    const first = openWindow();
    const second = openWindow();
    first.record(document('a.yaml', 'run-a').open);
    second.record(document('b.yaml', 'run-b').open);
    first.record(document('a.yaml').open);
    assert.deepEqual([await found('a.yaml'), await found('b.yaml')], [['run-a'], ['run-b']]);
    first.record(document('a.yaml', null, {}).open);
    assert.deepEqual([await found('a.yaml'), await found('b.yaml')], [[], ['run-b']]);
  });

  it('does not give a new document the run of an earlier one with the same name', async () => {
    openWindow().record(document('new.yaml', 'run-a').open);
    openWindow().forget('file:///new.yaml');
    assert.deepEqual(await found('new.yaml'), []);
  });

  it('reports a run as in progress until a window has seen it finish', async () => {
    const window = openWindow();
    const { open } = document('a.yaml', 'run-a');
    window.record(open);
    assert.equal(await openWindow().restore(open), true);
    Object.assign(open.session, { follower: { uuid: 'run-a', isFinished: true } });
    window.record(open);
    assert.equal(await openWindow().restore(open), false);
  });

  it('silently ignores a corrupt file', async () => {
    openWindow().record(document('a.yaml', 'run-a').open);
    writeFileSync(path.join(folder, 'new', 'runs.json'), '{"file:///a.yaml"');
    assert.deepEqual(await found('a.yaml'), []);
    assert.deepEqual(warned, []);
  });
});
