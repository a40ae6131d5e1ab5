import { plainText } from '../../base/text.ts';
import { minHaRoutesVersion } from '../../contract/http/version.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import { connectionButton, haSummaryRoute } from '../../domain/alarms/bannerBuilders.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { bannerMessages } from './bannerMessages.ts';

/**
 * Returns the persistent notices for a server: outdated version, insecure transport or demo data. Connection failures
 * are alarms instead.
 */
export function connectionBanners(connection: ModelConnection): Banner[] {
  const { capabilities } = connection.connection;
  const banners: Banner[] = [];
  const id = `connection:${connection.id}`;
  const name = nameText(connection.name);
  if (capabilities !== null && !capabilities.ha) {
    const { version } = capabilities;
    banners.push({
      id: `${id}/tooOld`,
      tone: 'warn',
      icon: 'circle-slash',
      summary:
        version === null
          ? bannerMessages.serverWithoutHa({ connection: name })
          : bannerMessages.versionWithoutHa({ connection: name, version: plainText(version, 40) }),
      reason: bannerMessages.haRouteMissing({ route: haSummaryRoute, minimum: minHaRoutesVersion }),
      nextStep: bannerMessages.updateServer({ minimum: minHaRoutesVersion }),
      buttons: [],
      sinceMs: null,
    });
  }
  if (connection.tls === 'notVerified') {
    banners.push({
      id: `${id}/notVerified`,
      tone: 'warn',
      icon: 'unlock',
      summary: bannerMessages.certificateNotVerified({ endpoint: name }),
      reason: bannerMessages.serverImpersonationRisk(),
      nextStep: bannerMessages.pinOrVerify(),
      buttons: [connectionButton(bannerMessages.reviewCertificate(), connection, 'reviewCertificate')],
      sinceMs: null,
    });
  }
  if (connection.tls === 'plain') {
    banners.push({
      id: `${id}/plain`,
      tone: 'warn',
      icon: 'unlock',
      summary: bannerMessages.notEncrypted({ connection: name }),
      reason: bannerMessages.notEncryptedRisk(),
      nextStep: bannerMessages.useHttps(),
      buttons: [connectionButton(bannerMessages.enableHttps(), connection, 'enableHttps')],
      sinceMs: null,
    });
  }
  if (connection.kind === 'demo') {
    banners.push({
      id: `${id}/demo`,
      tone: 'neutral',
      icon: 'beaker',
      badge: bannerMessages.demoBadge(),
      summary: bannerMessages.demo(),
      reason: bannerMessages.demoExplanation(),
      nextStep: null,
      buttons: [{ label: bannerMessages.removeDemo(), action: { kind: 'removeDemo' } }],
      sinceMs: null,
    });
  }
  return banners;
}
