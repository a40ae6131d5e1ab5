import { plainText } from '../../base/text.ts';
import type { Banner } from '../../contract/panels.ts';
import { haRoutesFloor } from '../../contract/version.ts';
import { connectionButton, haSummaryRoute } from '../../domain/alarms/bannerParts.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';

/** What lasts about a server: how old it is, how the way to it is secured, whether it is simulated. Its failures are alarms. */
export function connectionBanners(connection: ModelConnection): Banner[] {
  const { capabilities } = connection.connection;
  const banners: Banner[] = [];
  const id = `connection:${connection.id}`;
  if (capabilities !== null && !capabilities.ha) {
    const version =
      capabilities.version === null ? 'this server' : `version ${plainText(capabilities.version, 40)}`;
    banners.push({
      id: `${id}/tooOld`,
      tone: 'warn',
      icon: 'circle-slash',
      what: `${nameText(connection.name)}: ${version} has no HA routes.`,
      why: `${haSummaryRoute} is missing. Guests and nodes are shown, HA needs ${haRoutesFloor} or later.`,
      next: `Update the server to ${haRoutesFloor} or later.`,
      buttons: [],
      sinceMs: null,
    });
  }
  if (connection.tls === 'notVerified') {
    banners.push({
      id: `${id}/notVerified`,
      tone: 'warn',
      icon: 'unlock',
      what: `${nameText(connection.name)}: the certificate is not verified.`,
      why: 'Anybody in between could pose as the server and read the key.',
      next: 'Pin its certificate or turn on Verify SSL.',
      buttons: [connectionButton('Review Certificate', connection, 'reviewCertificate')],
      sinceMs: null,
    });
  }
  if (connection.tls === 'plain') {
    banners.push({
      id: `${id}/plain`,
      tone: 'warn',
      icon: 'unlock',
      what: `${nameText(connection.name)}: the connection is not encrypted.`,
      why: 'Key and data are sent unencrypted.',
      next: 'Use HTTPS where the server offers it.',
      buttons: [connectionButton('Enable Use HTTPS', connection, 'enableHttps')],
      sinceMs: null,
    });
  }
  if (connection.kind === 'demo') {
    banners.push({
      id: `${id}/demo`,
      tone: 'calm',
      icon: 'beaker',
      what: 'Demo data: these clusters are simulated on this machine.',
      why: 'Nothing here reaches a real Proxmox.',
      next: null,
      buttons: [{ label: 'Remove Demo', action: { kind: 'removeDemo' } }],
      sinceMs: null,
    });
  }
  return banners;
}
