import assert from 'node:assert/strict';
import { meSchema } from '../../../../src/contract/intent/identity.ts';
import { createRandom } from '../../../../src/simulator/world/random.ts';
import { disabledTags } from '../../../../src/ui/operations/disabledOperations.ts';
import {
  guestTreeTags,
  hiddenGuestMenuTags,
  hiddenTreeTags,
  menuTags,
} from '../../../../src/ui/operations/hiddenOperations.ts';
import {
  buildCluster,
  buildFleet,
  buildGuest,
  buildNode,
  buildOfflineNode,
  buildResource,
  builtAtMs,
} from '../../../support/fleetBuilders.ts';
import { parseResponse } from '../../../support/parseResponse.ts';
import { onlyConnection, openModel } from '../support.ts';

describe('the cached menu tags of a guest', () => {
  it('follow every change of the guest, its HA resource, its node, its cluster and the permissions', () => {
    const random = createRandom(1);
    const fixture = openModel({ demo: buildFleet('prod') });
    const { model } = fixture;
    const connection = onlyConnection(fixture);
    const id = 'guest:demo.prod/101';
    let guest = buildGuest(101, { node: 'pve1' });
    const guestChanges: readonly Partial<typeof guest>[] = [
      ...(['qemu', 'lxc'] as const).map((kind) => ({ kind })),
      ...[true, false, false].map((template) => ({ template })),
      ...['running', 'stopped', null].map((status) => ({ status })),
      ...['backup', null].map((lock) => ({ lock })),
      ...(['managed', 'notManaged'] as const).map((haManaged) => ({ haManaged })),
      ...['started', 'error'].map((haState) => ({ haState })),
    ];
    const changeGuest = (): void => {
      guest = { ...guest, ...random.pick(guestChanges) };
      connection.change({ guests: [guest] });
    };
    const otherChanges = [
      () =>
        connection.change({ resources: [buildResource(101, { state: random.pick(['started', 'error']) })] }),
      () =>
        connection.change({ nodes: [random.pick([buildNode('pve1'), buildOfflineNode('pve1', builtAtMs)])] }),
      () =>
        connection.change({
          clusters: [
            buildCluster('prod', { quorum: { state: random.pick(['quorate', 'notQuorate'] as const) } }),
          ],
        }),
      () =>
        model.setPermissions('demo', {
          me: parseResponse(meSchema, {
            permissions: ['operate_guests', 'manage_ha'],
            writable_clusters: random.pick([['prod'], ['prod'], []]),
          }),
          supportsChanges: true,
          connectionName: 'demo',
          clusterNameOf: (key) => key,
        }),
    ];
    for (let step = 0; step < 2_000; step += 1) {
      (step % 4 === 0 ? random.pick(otherChanges) : changeGuest)();
      const hidden = hiddenGuestMenuTags(guest, model.resource('ha:demo.prod/vm:101'));
      const disabled = disabledTags(model, id);
      assert.equal(menuTags(model, id), [hidden, ...disabled].join(' ').trim(), `step ${step}`);
      const disabledInTree = guestTreeTags(model, id).match(/!(?:disabled|reason)_.*/)?.[0] ?? '';
      assert.equal(disabledInTree, hiddenTreeTags(disabled), `step ${step}`);
    }
  });
});
