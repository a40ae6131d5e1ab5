import assert from 'node:assert/strict';
import type { AddressInfo } from 'node:net';
import tls from 'node:tls';
import { createClientContext } from '../../../src/http/clientContext.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';

describe('the TLS client context', () => {
  // The defaults of OpenSSL 3.5 and earlier, and common administrator choices.
  for (const ecdhCurve of ['auto', 'X25519MLKEM768', 'X25519', 'prime256v1', 'secp384r1', 'secp521r1'])
    it(`connects to a server whose key exchange is ${ecdhCurve}`, async () => {
      const { key, cert } = await createNodeCertificate(await createCa('one'), 'pve1', ['127.0.0.1']);
      const server = tls.createServer({ key, cert, ecdhCurve }, (socket) => socket.end('here'));
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      const { port } = server.address() as AddressInfo;
      try {
        const socket = tls.connect({
          host: '127.0.0.1',
          port,
          rejectUnauthorized: false,
          secureContext: createClientContext(),
        });
        assert.equal(String((await socket.toArray())[0]), 'here');
      } finally {
        server.close();
      }
    });
});
