import assert from 'node:assert/strict';
import { missingPrivilegeFindings } from '../../../../src/aggregator/changes/checks/feasibility/privilegeFindings.ts';
import type { ClusterProbe } from '../../../../src/aggregator/changes/facts/cluster/clusterProbe.ts';
import { requiredPrivileges } from '../../../../src/contract/operate/privileges.ts';

describe('the privileges for a download from a URL', () => {
  for (const [path, privilege, isSufficient] of [
    ['/nodes/pve1', 'Sys.AccessNetwork', true],
    ['/', 'Sys.Modify', true],
    ['/nodes/pve1', 'Sys.Modify', false],
  ] as const)
    it(`are ${isSufficient ? 'met' : 'not met'} by ${privilege} on ${path}`, async () => {
      const granted = new Map([['/nodes', new Map([['Sys.Audit', true]])]]).set(
        path,
        new Map([[privilege, true]]),
      );
      const probe = { api: {}, privileges: async () => granted } as unknown as ClusterProbe;
      const required = requiredPrivileges(
        'download_iso',
        { vmid: null, node: 'pve1' },
        { url: 'https://a/b' },
      );
      const findings = await missingPrivilegeFindings(
        required.map(({ privileges, path }) => ({ privileges, paths: [path], purpose: '' })),
        probe,
      );
      assert.equal(findings.length === 0, isSufficient);
    });
});
