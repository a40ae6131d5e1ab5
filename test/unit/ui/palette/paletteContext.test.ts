import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { paletteContext } from '../../../../src/ui/palette/paletteContext.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { commandsInPalette } from '../../../support/manifestMenus.ts';
import { openModel } from '../support.ts';

function palette(records: Partial<FleetRecords>, context: object = {}, writable = ['prod']): string[] {
  const { model } = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const me = { permissions: ['operate_guests' as const], writes_enabled: true, writable_clusters: writable };
  model.setPermissions('demo', { connectionName: '', clusterNameOf: String, supportsChanges: true, me });
  return commandsInPalette({
    isWorkspaceTrusted: true,
    'proxbox.hasConnections': true,
    'proxbox.supportsChanges': true,
    ...paletteContext(model, builtAtMs),
    ...context,
  });
}

describe('the Command Palette', () => {
  const offline = { nodes: [buildOfflineNode('pve2', builtAtMs)] };
  const cases: Record<string, Partial<FleetRecords>> = {
    'node.wake': offline,
    'node.leaveMaintenance': { nodes: [buildNode('pve2', { haState: 'maintenance' })] },
    'guest.resume': { guests: [buildGuest(103, { status: 'paused' })] },
    'guest.unlock': { guests: [buildGuest(103, { lock: 'backup' })] },
    'ha.recover': { resources: [buildResource(101, { state: 'error' })] },
    'ha.arm': {
      clusters: [
        buildCluster('prod', {
          fencing: {
            state: 'disarmed',
            resourceMode: null,
            rawStatus: null,
            sinceMs: null,
            lastArmedMs: null,
          },
        }),
      ],
    },
    'ha.createGroup': { clusters: [buildCluster('prod', { placementModel: 'groups' })] },
  };
  for (const [command, records] of Object.entries(cases))
    it(`lists ${command} only while it has something to act on`, () => {
      assert.ok(!palette({}).includes(`proxbox.${command}`));
      assert.ok(palette(records).includes(`proxbox.${command}`));
    });

  it('lists only the everyday operations while all clusters are read-only', () => {
    const commands = [
      'intent.turnOnWrites',
      'guest.start',
      'guest.editHardware',
      'ha.createRule',
      'intent.turnOffWrites',
    ];
    const listed = (writable: string[]) =>
      commands.filter((id) => palette({}, {}, writable).includes(`proxbox.${id}`));
    assert.deepEqual(listed([]), commands.slice(0, 2));
    assert.deepEqual(listed(['prod']), commands.slice(1));
  });

  it('lists only the commands that need no cluster before the first connection', () => {
    assert.deepEqual(
      commandsInPalette({ isWorkspaceTrusted: true }).sort(),
      ['connection.add', 'demo.start', 'intent.newDocument', 'view.openLog', 'view.openManual'].map(
        (id) => `proxbox.${id}`,
      ),
    );
  });

  it('lists the commands for space, backup jobs, disk sizes and notes', () => {
    for (const id of ['storage.freeSpace', 'guest.addToBackupJob', 'guest.resizeDisk', 'guest.editNotes'])
      assert.ok(palette({}).includes(`proxbox.${id}`), id);
  });

  it('lists Apply only for an intent document or its plan', () => {
    const contexts = [
      {},
      { resourceFilename: 'a.proxbox-intent.yaml' },
      { activeWebviewPanelId: 'proxbox.plan' },
    ];
    assert.deepEqual(
      contexts.map((context) => palette({}, context).includes('proxbox.intent.apply')),
      [false, true, true],
    );
  });
});
