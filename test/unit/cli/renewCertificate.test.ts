import assert from 'node:assert/strict';
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createSelfSignedCertificate } from '../../../src/cli/init/selfSignedCertificate.ts';
import { runCommand } from '../../support/runCommand.ts';

describe('renew-certificate', () => {
  let folder: string;
  before(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-renew-'));
  });
  after(() => rmSync(folder, { recursive: true }));
  function write(name: string, text: string): string {
    writeFileSync(path.join(folder, name), text, { mode: 0o600 });
    return path.join(folder, name);
  }
  const clusters = [{ name: 'lab', endpoints: [{ url: 'https://127.0.0.1:1', tokenEnv: 'UNSET' }] }];
  const renew = (tls?: object) =>
    runCommand(['renew-certificate', '--config', write('config.json', JSON.stringify({ clusters, tls }))]);

  it('keeps the names and the old files, and stays within the 825 days that Apple accepts', async () => {
    const old = await createSelfSignedCertificate(['proxbox.example.net', '127.0.0.1', '::1']);
    const tls = { certFile: write('cert.pem', old.cert), keyFile: write('key.pem', old.key) };
    const { code, stdout, stderr } = await renew(tls);
    assert.equal(code, 0, stderr);
    const next = new X509Certificate(readFileSync(tls.certFile));
    assert.notEqual(next.fingerprint256, new X509Certificate(old.cert).fingerprint256);
    assert.ok(stdout.includes(next.fingerprint256));
    assert.ok(next.checkPrivateKey(createPrivateKey(readFileSync(tls.keyFile))));
    assert.equal(next.subjectAltName, new X509Certificate(old.cert).subjectAltName);
    assert.ok(next.validToDate.getTime() - next.validFromDate.getTime() < 825 * 86_400_000);
    assert.equal(readFileSync(`${tls.keyFile}.previous`, 'utf8'), old.key);
  });

  it('fails without a configured certificate', async () => {
    assert.equal((await renew()).code, 2);
  });
});
