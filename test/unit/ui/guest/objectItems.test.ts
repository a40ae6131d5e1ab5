import assert from 'node:assert/strict';
import { attentionRoutes } from '../../../../src/contract/attentionRoutes.ts';
import { attentionMessages } from '../../../../src/domain/attention/attentionMessages.ts';
import { itemsAbout } from '../../../../src/ui/attention/objectItems.ts';
import { buildFleet } from '../../../support/fleetBuilders.ts';
import { vmLabel } from '../../../support/guestLabels.ts';
import { openModel } from '../support.ts';

describe('the problems on the page of a guest', () => {
  it('name no other guest, and do not repeat its missing backup', () => {
    const { model } = openModel({ demo: buildFleet() });
    const shared = {
      cluster: 'prod',
      severity: 'warning',
      text: '2 guests',
      detail: 'a, b',
      vmids: [101, 102],
      nodes: [],
    };
    const { items } = attentionRoutes.attention.reply.parse({
      items: ['noBackup', 'excludedDisks'].map((kind) => ({ ...shared, id: kind, kind })),
      notChecked: [],
    });
    assert.deepEqual(
      itemsAbout(model, 'guest:demo.prod/101', items).map(({ text, detail }) => [text, detail]),
      [[attentionMessages.excludedDisk({ guest: vmLabel(101, 'guest-101') }), null]],
    );
  });
});
