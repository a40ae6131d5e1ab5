import { plainText } from '../../base/text.ts';
import type { Certificate, FleetError } from '../../contract/model/fleetError.ts';
import { connectionErrorMessages as messages } from './connectionErrorMessages.ts';

/** Advice for the connection errors that another address would avoid. */

/** Advises the name of a certificate that is trusted, but not for the address that was used. */
export function certificateNameAdvice(certificate: Certificate | null | undefined): string | null {
  const names = certificate?.validNames?.join(', ');
  return names === undefined ? null : messages.useCertificateName({ names: plainText(names, 200) });
}

/** Suggests port 443 if Proxmox's default port is closed, because an `https://` URL does not imply it. */
export function proxyPortAdvice({ code, endpoint }: FleetError): string | null {
  const host = /^(.+):8006$/.exec(endpoint ?? '')?.[1];
  const isClosed = code === 'connectionRefused' || code === 'timeout' || code === 'unreachable';
  return host === undefined || !isClosed ? null : messages.useProxyPort({ host: plainText(host, 80) });
}
