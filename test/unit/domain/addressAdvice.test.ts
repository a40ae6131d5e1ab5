import assert from 'node:assert/strict';
import { describeProbeError } from '../../../src/cli/check/probeEndpoint.ts';
import { fleetError } from '../../../src/contract/model/createFleetError.ts';
import type { FleetError } from '../../../src/contract/model/fleetError.ts';
import { explainFleetError } from '../../../src/domain/text/errorText.ts';

describe('the advice for a connection error', () => {
  const context = {
    connectionName: 'Home',
    clusterName: 'pve',
    isOnAggregator: true,
    hasNeverConnected: true,
  };
  const texts = (error: FleetError) => [
    explainFleetError(error, context).nextStep,
    describeProbeError(error),
  ];
  const refusedAt = (endpoint: string): FleetError => ({ ...fleetError('connectionRefused', ''), endpoint });

  it('suggests port 443 only for the default port of a cluster that has never responded', () => {
    for (const text of texts(refusedAt('pve.example.net:8006'))) assert.match(text, /pve\.example\.net:443/);
    assert.doesNotMatch(texts(refusedAt('pve.example.net:8443')).join(), /:443/);
    const outage = explainFleetError(refusedAt('pve:8006'), { ...context, hasNeverConnected: false });
    assert.doesNotMatch(outage.nextStep, /:443/);
  });

  it('gives the name of a trusted certificate instead of its fingerprint', () => {
    const certificate = {
      subject: '',
      issuer: '',
      validFrom: '',
      validTo: '',
      fingerprint256: 'AB:CD',
      validNames: ['pve.example.net'],
    };
    for (const text of texts({ ...fleetError('tlsUntrusted', ''), certificate }))
      assert.ok(text.includes('pve.example.net') && !text.includes('AB:CD'), text);
  });
});
