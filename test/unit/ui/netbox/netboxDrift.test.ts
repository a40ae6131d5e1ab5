import assert from 'node:assert/strict';
import { driftDocument } from '../../../../src/ui/netbox/driftDocument.ts';
import { netboxFacts } from '../../../../src/ui/netbox/netboxFacts.ts';
import type { NetBoxSnapshot } from '../../../../src/ui/netbox/netboxPoller.ts';
import { updateNetBoxStatuses } from '../../../../src/ui/netbox/netboxStatuses.ts';
import { netboxFactMessages, netboxViewMessages } from '../../../../src/ui/netbox/netboxViewMessages.ts';
import { buildCluster, buildGuest, buildNode } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';
import { objectUrl, reportWithAllDifferences } from './pageFixture.ts';
import { buildChange, buildReport, buildState } from './support.ts';

describe('the NetBox drift report', () => {
  it('has one problem per object, at its line in the document', () => {
    const { text, problems } = driftDocument(
      'netbox.example.net',
      reportWithAllDifferences,
      (subject) => subject,
    );
    assert.deepEqual(
      problems.map(({ line }) => text.split('\n')[line]?.trim()),
      [
        'vm:prod/105: memory 4096 → 8192',
        `vm:prod/106: ${netboxViewMessages.missingInNetBox()}`,
        `old-web: ${netboxViewMessages.possibleMatch({ origin: 'entered by hand' })}`,
        `VMID 110 (scratch): ${netboxViewMessages.deletedInProxmox()}`,
      ],
    );
  });

  it('has at most 200 problems, but lists every object', () => {
    const changes = Array.from({ length: 250 }, (_, index) =>
      buildChange({ subject: `vm:prod/${100 + index}` }),
    );
    const { text, problems } = driftDocument(
      'netbox.example.net',
      buildReport({ changes }),
      (subject) => subject,
    );
    assert.deepEqual([problems.length, text.includes('vm:prod/349')], [200, true]);
  });
});

describe('the NetBox facts on a page', () => {
  const objectOf = (subject: string, name: string, role: string | null) => ({
    subject,
    name,
    role,
    netboxId: 9,
    url: objectUrl,
    status: 'Active',
    site: 'Berlin',
    tenant: 'Shop',
  });
  const snapshot: NetBoxSnapshot = {
    connectionId: 'api',
    connectionName: 'api',
    state: buildState(),
    objects: [
      objectOf('cluster:prod', 'Production', null),
      objectOf('device:prod/pve1', 'pve1', 'Hypervisor'),
      objectOf('vm:prod/105', 'web-1', 'Web server'),
    ],
    driftReport: reportWithAllDifferences,
    comparedAtMs: 0,
    isComparing: false,
    failure: null,
  };
  let model: ReturnType<typeof openModel>['model'];

  beforeEach(() => {
    const guests = [buildGuest(105), buildGuest(106)];
    ({ model } = openModel({
      api: { clusters: [buildCluster('prod')], nodes: [buildNode('pve1')], guests },
    }));
    updateNetBoxStatuses(model, [snapshot]);
  });
  afterEach(() => model.dispose());

  const factsOf = (id: string): string[] =>
    netboxFacts(model, id).map(
      ({ label, value, action }) => `${label}: ${value}${action === undefined ? '' : ' ↗'}`,
    );

  it('show the site, tenant, role and a link for clusters, nodes and guests', () => {
    const common = [`${netboxFactMessages.site()}: Berlin`, `${netboxFactMessages.tenant()}: Shop`];
    const role = netboxFactMessages.role();
    const inNetBox = netboxFactMessages.inNetBox();
    assert.deepEqual(factsOf('cluster:api.prod'), [...common, `${inNetBox}: Production ↗`]);
    assert.deepEqual(factsOf('node:api.prod/pve1'), [
      ...common,
      `${role}: Hypervisor`,
      `${inNetBox}: pve1 ↗`,
    ]);
    assert.deepEqual(factsOf('guest:api.prod/105'), [
      ...common,
      `${role}: Web server`,
      `${inNetBox}: web-1 · memory 4096 → 8192 ↗`,
    ]);
  });

  it('have no link for a missing object, and are empty without a NetBox', () => {
    assert.deepEqual(factsOf('guest:api.prod/106'), [
      `${netboxFactMessages.inNetBox()}: ${netboxViewMessages.missingInNetBox()}`,
    ]);
    updateNetBoxStatuses(model, []);
    assert.deepEqual(factsOf('guest:api.prod/105'), []);
  });
});
