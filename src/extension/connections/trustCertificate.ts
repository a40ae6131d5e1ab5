import * as vscode from 'vscode';
import { plainText } from '../../base/text.ts';
import type { ClusterCa } from '../../contract/model/clusterAddresses.ts';
import type { Certificate } from '../../contract/model/fleetError.ts';
import { certificateNameAdvice } from '../../domain/text/addressAdvice.ts';
import { connectionErrorMessages } from '../../domain/text/connectionErrorMessages.ts';
import { editorPrompts } from '../host/editorPrompts.ts';
import { tlsPromptMessages } from './tlsPromptMessages.ts';

/** Dialogs that ask the user whether to trust a certificate or a certificate authority. */

/** Shows the details of a certificate and asks whether to pin it. */
export async function confirmCertificate(
  certificate: Certificate,
  serverName: string,
  endpoint: string | null,
): Promise<boolean> {
  return confirm(
    endpoint === null
      ? tlsPromptMessages.trustCertificateQuestion({ name: plainText(serverName, 60) })
      : tlsPromptMessages.trustEndpointCertificateQuestion({
          name: plainText(serverName, 60),
          endpoint: plainText(endpoint, 100),
        }),
    [...certificateLines(certificate), '', tlsPromptMessages.trustCertificateAdvice()],
    tlsPromptMessages.trustCertificateButton(),
    certificate.fingerprint256,
  );
}

/** Asks whether to trust the first node of a new connection, and the cluster that it reports. */
export async function confirmFirstNode(
  certificate: Certificate,
  endpoint: string,
): Promise<'trust' | 'other' | undefined> {
  const lines = [
    tlsPromptMessages.trustClusterAdvice(),
    '',
    ...certificateLines(certificate),
    '',
    tlsPromptMessages.trustClusterScope(),
  ];
  return askForTrust(
    tlsPromptMessages.trustClusterQuestion({ endpoint: plainText(endpoint, 100) }),
    lines,
    { trust: tlsPromptMessages.trustClusterButton(), other: tlsPromptMessages.otherOptions() },
    certificate.fingerprint256,
  );
}

/** Asks whether to trust a cluster's CA, which signs the certificates of all its nodes. */
export async function confirmClusterCa({ certificate }: ClusterCa, cluster: string): Promise<boolean> {
  return confirm(
    tlsPromptMessages.trustCaQuestion({ cluster: plainText(cluster, 60) }),
    [...certificateLines(certificate), '', tlsPromptMessages.trustCaAdvice()],
    tlsPromptMessages.trustCaButton(),
    certificate.fingerprint256,
  );
}

/** Asks whether to trust the fingerprints of several servers. */
export async function confirmFingerprints(
  cluster: string,
  rows: readonly (readonly [label: string, fingerprint: string])[],
): Promise<boolean> {
  const lines = rows.flatMap(([serverName, fingerprint]) => [
    `${plainText(serverName, 100)}:`,
    plainText(fingerprint, 150),
  ]);
  return confirm(
    tlsPromptMessages.trustFingerprintsQuestion({ cluster: plainText(cluster, 60) }),
    [...lines, '', tlsPromptMessages.trustFingerprintsAdvice()],
    tlsPromptMessages.trustFingerprintsButton(),
    lines.join('\n'),
  );
}

function certificateLines(certificate: Certificate): string[] {
  const nameAdvice = certificateNameAdvice(certificate);
  return [
    ...(nameAdvice === null ? [] : [connectionErrorMessages.certificateForOtherName(), nameAdvice, '']),
    tlsPromptMessages.subjectLine({ subject: plainText(certificate.subject, 100) }),
    tlsPromptMessages.issuerLine({ issuer: plainText(certificate.issuer, 100) }),
    tlsPromptMessages.validityLine({
      from: plainText(certificate.validFrom, 40),
      to: plainText(certificate.validTo, 40),
    }),
    `SHA-256: ${plainText(certificate.fingerprint256, 100)}`,
  ];
}

/** Asks whether to connect without verifying the certificate. Enter declines. */
export async function confirmUnverified(question: string, button: string): Promise<boolean> {
  const answer = await editorPrompts.ask(question, tlsPromptMessages.unverifiedWarning(), {
    keep: tlsPromptMessages.keepVerifying(),
    unverified: button,
  });
  return answer === 'unverified';
}

async function confirm(
  question: string,
  lines: readonly string[],
  trust: string,
  clipboardText: string,
): Promise<boolean> {
  return (await askForTrust(question, lines, { trust }, clipboardText)) === 'trust';
}

/**
 * Shows the dialog, and shows it again after the user copies the fingerprint. Copying is the default button, because
 * the dialog appears after a delay and can receive an Enter that was meant for something else.
 */
async function askForTrust<Id extends string>(
  question: string,
  lines: readonly string[],
  buttons: Readonly<Record<Id, string>>,
  clipboardText: string,
): Promise<Id | undefined> {
  for (;;) {
    const answer = await editorPrompts.ask<Id | 'copy'>(question, lines.join('\n'), {
      copy: tlsPromptMessages.copyFingerprint(),
      ...buttons,
    });
    if (answer !== 'copy') return answer;
    await vscode.env.clipboard.writeText(clipboardText);
  }
}
