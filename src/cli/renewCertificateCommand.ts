import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { readServerCertificate } from '../aggregator/identity/serverCertificate.ts';
import { cliHelpMessages } from './cliHelpMessages.ts';
import { cliMessages, renewMessages as messages } from './cliMessages.ts';
import { CommandError, codeOf, createCommand, parseOptions, print, UsageError } from './commandLine.ts';
import { readConfigFile } from './configFile.ts';

/** Runs `aggregator renew-certificate`. Nothing else replaces the certificate, because clients may have pinned it. */
export async function runRenewCertificateCommand(args: readonly string[]): Promise<number> {
  const command = createCommand('proxbox-aggregator renew-certificate', messages.description())
    .usage('--config FILE')
    .option('--config <FILE>', cliHelpMessages.config());
  const options = parseOptions<{ readonly config?: string }>(command, args);
  if (options === null) return 0;
  if (options.config === undefined) throw new UsageError(cliMessages.configRequired());
  const { tls } = readConfigFile(options.config);
  const fail = (problem: string): never => {
    throw new CommandError(problem);
  };
  const current = tls && readServerCertificate(tls, fail);
  if (tls === undefined || current == null) return fail(messages.noCertificate());
  const old = new X509Certificate(current.cert);
  if (!old.verify(old.publicKey)) return fail(messages.notSelfSigned({ file: tls.certFile }));
  const { createSelfSignedCertificate, hostsOf } = await import('./init/selfSignedCertificate.ts');
  const next = await createSelfSignedCertificate(hostsOf(current.cert));
  const isOneFile = tls.keyFile === tls.certFile;
  // The files are written in place, so that they keep their owner and mode.
  const contents = new Map([
    [`${tls.keyFile}.previous`, current.key],
    [`${tls.certFile}.previous`, current.cert],
    [tls.keyFile, next.key],
    [tls.certFile, isOneFile ? next.cert + next.key : next.cert],
  ]);
  for (const [file, content] of contents) {
    try {
      writeFileSync(file, content, { mode: 0o600, flush: true });
    } catch (error) {
      fail(messages.cannotWrite({ file, code: codeOf(error) }));
    }
  }
  const { fingerprint256: fingerprint, validToDate } = new X509Certificate(next.cert);
  print(messages.renewed({ date: validToDate.toISOString().slice(0, 10), fingerprint }));
  print(messages.nextSteps());
  return 0;
}
