import assert from 'node:assert/strict';
import { guestChanges } from '../../../../src/aggregator/changes/checks/settings/guestChanges.ts';
import type { CloudInitPayload } from '../../../../src/contract/intent/guestPayload.ts';

describe('a cloud-init update', () => {
  const v6 = 'ip6=2001:db8::5/64,gw6=2001:db8::1';
  const live = {
    ipconfig0: `gw=10.0.0.1,ip=10.0.0.5/24,${v6}`,
    cicustom: 'vendor=a:snippets/v,user=a:snippets/u',
  };
  const cases: [title: string, settings: CloudInitPayload, params: object][] = [
    [
      'keeps the gateway and IPv6',
      { network: { ip: '10.0.0.6/24' } },
      { ipconfig0: `gw=10.0.0.1,ip=10.0.0.6/24,${v6}` },
    ],
    ['drops the gateway for DHCP', { network: { ip: 'dhcp' } }, { ipconfig0: `ip=dhcp,${v6}` }],
    ['ignores the order of parts', { network: { ipconfig0: `${v6},ip=10.0.0.5/24,gw=10.0.0.1` } }, {}],
    ['takes a raw value as a whole', { network: { ipconfig0: 'ip=dhcp' } }, { ipconfig0: 'ip=dhcp' }],
    [
      'keeps other snippets',
      { user_data: 'a:snippets/new' },
      { cicustom: 'vendor=a:snippets/v,user=a:snippets/new' },
    ],
  ];
  for (const [title, settings, params] of cases)
    it(title, () => {
      assert.deepEqual(
        guestChanges({ kind: 'qemu', payload: { vmid: 100, node: 'pve1', cloud_init: settings } }, live)
          .params,
        params,
      );
    });
});
