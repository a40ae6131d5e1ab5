import { parseTypedAddress } from '../../connections/connectionDraft.ts';
import { askPick, askText, runWizard, type WizardStep } from '../../connections/quickSteps.ts';
import { netboxSecretId } from '../../inventory/netboxConnection.ts';
import { askModal, showInfo } from '../../messages.ts';
import type { Services } from '../../services.ts';
import { setUserValue, userValue } from '../../settings/userValue.ts';

interface Draft {
  address: { host: string; port: number; path: string; useHttps: boolean };
  trust: 'pinned' | 'verified' | 'notVerified';
  token: string;
}

/** What the settings may hold of the server that was connected before. */
interface Former extends Partial<Draft['address']> {
  /** Certificate that it is pinned to. */
  readonly fingerprint?: string;
}

/** Asks where NetBox is and for a token, and has the built-in aggregators keep it. Nothing is written to it by that. */
export async function connectNetBox(services: Services): Promise<void> {
  const before = userValue('netbox');
  const { fingerprint, ...known }: Former = typeof before === 'object' && before !== null ? before : {};
  const draft: Draft = {
    address: { host: '', port: 443, path: '', useHttps: true, ...known },
    trust: 'verified',
    token: '',
  };
  // Another server has another certificate.
  const isPinned = ({ host, port }: Draft['address']): boolean =>
    fingerprint !== undefined && host === known.host && port === (known.port ?? 443);
  const finished = await runWizard('Connect NetBox', draft, ({ address }) => [
    addressStep,
    ...(address.useHttps ? [trustStep(isPinned(address))] : []),
    tokenStep,
  ]);
  if (!finished) return;
  const { host, port, path, useHttps } = draft.address;
  await services.secrets.store(netboxSecretId, { kind: 'netbox', token: draft.token });
  await setUserValue('netbox', {
    ...known,
    host,
    port,
    path,
    useHttps,
    verifySsl: draft.trust !== 'notVerified',
    ...(useHttps && draft.trust === 'pinned' ? { fingerprint } : {}),
  });
  const hasBuiltIn = services.registry.settings.some(({ kind }) => kind === 'proxmox');
  void showInfo(
    hasBuiltIn
      ? 'NetBox is connected. The view NetBox shows what differs; nothing is written until you update it.'
      : 'NetBox is connected. It is kept for connections to Proxmox nodes; an aggregator server has a NetBox of its own configuration.',
  );
}

/** Forgets the address and the token. What is in NetBox stays. */
export async function disconnectNetBox(services: Services): Promise<void> {
  const disconnect = 'Disconnect NetBox';
  const answer = await askModal(
    'Disconnect NetBox?',
    'Address and token are forgotten. What is in NetBox stays.',
    disconnect,
  );
  if (answer !== disconnect) return;
  await setUserValue('netbox', undefined);
  await services.secrets.forget(netboxSecretId);
}

const addressStep: WizardStep<Draft> = async (draft, position) => {
  const { host, port, path, useHttps } = draft.address;
  const answer = await askText(position, {
    prompt: 'Address of NetBox, as in the browser.',
    placeholder: 'https://netbox.example.net',
    value: host === '' ? '' : `${useHttps ? 'https' : 'http'}://${host}:${port}${path}`,
    check: (text) => {
      const address = addressOf(text);
      return 'fault' in address ? address.fault : null;
    },
  });
  if (typeof answer !== 'object') return answer;
  const address = addressOf(answer.value);
  if (!('fault' in address)) draft.address = address;
  return 'next';
};

/** Without a scheme it is HTTPS; its port is that of the scheme. */
function addressOf(text: string): Draft['address'] | { readonly fault: string } {
  const [, origin = '', path = ''] = /^((?:https?:\/\/)?[^/?#]+)(\/[^?#]*)?/i.exec(text.trim()) ?? [];
  const address = parseTypedAddress(origin);
  if ('fault' in address) return address;
  const useHttps = address.https !== false;
  return {
    host: address.host,
    port: address.port ?? (useHttps ? 443 : 80),
    path: path.replace(/\/+$/, ''),
    useHttps,
  };
}

const trustStep =
  (isPinned: boolean): WizardStep<Draft> =>
  async (draft, position) => {
    const answer = await askPick<Draft['trust']>(position, 'Verify SSL?', [
      ...(isPinned
        ? [
            {
              label: 'Pinned certificate',
              description: 'the one in your settings, and no other',
              value: 'pinned' as const,
            },
          ]
        : []),
      { label: 'Verify SSL', description: 'the certificate must be trusted', value: 'verified' },
      {
        label: 'Do not verify',
        description: 'anybody in between could read the token',
        value: 'notVerified',
      },
    ]);
    if (typeof answer !== 'object') return answer;
    draft.trust = answer.value;
    return 'next';
  };

const tokenStep: WizardStep<Draft> = async (draft, position) => {
  const answer = await askText(position, {
    prompt: 'API token of NetBox. It is kept in the secret storage.',
    password: true,
    check: (text) => (text === '' ? 'A token is needed.' : /\s/.test(text) ? 'A token has no spaces.' : null),
  });
  if (typeof answer !== 'object') return answer;
  draft.token = answer.value;
  return 'next';
};
