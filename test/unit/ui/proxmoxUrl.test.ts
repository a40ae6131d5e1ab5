import assert from 'node:assert/strict';
import { clusterSchema } from '../../../src/contract/model/cluster.ts';
import { proxmoxUrl } from '../../../src/ui/proxmoxUrl.ts';
import { buildCluster, buildFleet } from '../../support/fleetBuilders.ts';
import { openModel } from './support.ts';

/** Returns the URL that "Open in Proxmox" opens for a cluster with this endpoint. */
function opened(url: string): string | null {
  const reported = buildCluster('prod');
  const cluster = clusterSchema.parse({
    ...reported,
    endpoints: reported.endpoints.map((endpoint) => ({ ...endpoint, url })),
  });
  const { model } = openModel({ server: { ...buildFleet('prod'), clusters: [cluster] } });
  return proxmoxUrl(model, 'cluster:server.prod');
}

describe('the Proxmox URL of an object', () => {
  it("is based on the cluster's endpoint", () => {
    for (const url of [
      'https://10.0.0.11:8006',
      'https://[2001:db8::1]:8006',
      'http://pve1.example.net:8080',
    ])
      assert.equal(opened(url), `${url}/`);
  });

  it('is null if the server reports an unsafe address', () => {
    for (const url of [
      'vscode://evil.example/install',
      'command:workbench.action.quit',
      'file:///etc/passwd',
      'javascript:alert(1)',
      'https://user:pw@pve1:8006',
      'https://pve1:8006/path?x',
      'https://pve1 :8006',
      `https://${'a'.repeat(400)}`,
      '',
    ])
      assert.equal(opened(url), null, url);
  });
});
