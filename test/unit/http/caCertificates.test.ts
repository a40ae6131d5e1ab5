import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { InvalidCaError, parseCaCertificates } from '../../../src/http/caCertificates.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { createCa, createNodeCertificate } from '../../../src/simulator/certificate.ts';
import { messagePattern } from '../../support/messagePattern.ts';

describe('a CA file', () => {
  let pem: string;
  let key: string;
  before(async () => {
    const certificate = await createNodeCertificate(await createCa('test'), 'example', []);
    pem = new X509Certificate(certificate.cert).toString();
    key = certificate.key;
  });
  const rejectionOf = (bytes: Uint8Array): string => {
    try {
      parseCaCertificates(bytes);
    } catch (error) {
      assert.ok(error instanceof InvalidCaError);
      return error.message;
    }
    return assert.fail('the file was accepted');
  };

  it('can have CRLF line endings, UTF-16, surrounding text, several certificates or DER encoding', () => {
    const windows = pem.replaceAll('\n', '\r\n');
    for (const bytes of [
      Buffer.from(pem),
      Buffer.from(windows),
      Buffer.from(`\ufeff${windows}`),
      Buffer.from(`\ufeff${windows}`, 'utf16le'),
      Buffer.from(`Bag Attributes\n  friendlyName: ca\n${pem}`),
      new X509Certificate(pem).raw,
    ])
      assert.equal(parseCaCertificates(bytes), pem);
    assert.equal(parseCaCertificates(Buffer.from(pem + windows)), pem + pem);
  });

  it('is rejected with a reason if it has no valid certificate', () => {
    assert.match(rejectionOf(Buffer.from('')), messagePattern(httpMessages.caEmpty));
    assert.match(rejectionOf(Buffer.from(key)), messagePattern(httpMessages.caIsPrivateKey));
    assert.match(
      rejectionOf(Buffer.from('nothing of the kind')),
      messagePattern(httpMessages.caHasNoCertificate),
    );
    assert.match(
      rejectionOf(Buffer.from(pem.replace(/\n.{20}/, '\n'))),
      messagePattern(httpMessages.caCorrupt),
    );
  });
});
