import { X509Certificate } from 'node:crypto';
import { formatDay } from '../../base/formatTime.ts';
import type { FleetAlarm } from '../../contract/model/alarms/fleetAlarm.ts';
import { expiryWarningMs, warningPeriodMs } from '../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import type { ServerCertificate } from '../identity/serverCertificate.ts';
import type { StoredKey } from '../store/accounts/keyRepository.ts';
import { expiryMessages as messages } from './expiryMessages.ts';

/** The alarm rules for the aggregator's own certificate and API keys. */

function warningStartMs(createdAtMs: number, expiresAtMs: number): number {
  return expiresAtMs - warningPeriodMs(expiresAtMs - createdAtMs);
}

/** Returns the alarm for a certificate that has expired or is about to. */
export function serverCertificateAlarms(certificate: ServerCertificate | null, nowMs: number): FleetAlarm[] {
  if (certificate === null) return [];
  const { validFrom, validTo } = new X509Certificate(certificate.cert);
  const expiresAtMs = Date.parse(validTo);
  const sinceMs = warningStartMs(Date.parse(validFrom), expiresAtMs);
  if (nowMs < sinceMs) return [];
  const isExpired = nowMs >= expiresAtMs;
  return [
    {
      id: 'serverCertificateExpiry certificate',
      kind: 'serverCertificateExpiry',
      severity: isExpired ? 'critical' : 'warning',
      cluster: null,
      subject: 'certificate',
      summary: (isExpired ? messages.certificateExpired : messages.certificateExpires)({
        date: formatDay(expiresAtMs),
      }),
      explanation: messages.certificateExplanation(),
      nextStep: messages.certificateNextStep(),
      guests: [],
      sinceMs,
      acknowledgement: null,
    },
  ];
}

/** Returns the alarm for a key that is in use and about to expire. A key for 14 days or less is meant to expire. */
export function apiKeyAlarms(
  { id, actor, createdAtMs, lastUsedAtMs, expiresAtMs, revokedAtMs }: StoredKey,
  nowMs: number,
): FleetAlarm[] {
  if (expiresAtMs === null || revokedAtMs !== null || expiresAtMs - createdAtMs <= expiryWarningMs) return [];
  const sinceMs = warningStartMs(createdAtMs, expiresAtMs);
  const isInUse = lastUsedAtMs !== null && lastUsedAtMs > sinceMs - expiryWarningMs;
  if (!isInUse || nowMs < sinceMs) return [];
  return [
    {
      id: `apiKeyExpiry key:${id}`,
      kind: 'apiKeyExpiry',
      severity: 'warning',
      cluster: null,
      subject: actor,
      summary: (nowMs >= expiresAtMs ? messages.keyExpired : messages.keyExpires)({
        actor,
        date: formatDay(expiresAtMs),
      }),
      explanation: messages.keyExplanation(),
      nextStep: messages.keyNextStep(),
      guests: [],
      sinceMs,
      acknowledgement: null,
    },
  ];
}
