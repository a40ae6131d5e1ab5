import {
  type ConnectionDraft,
  chooseTls,
  draftNode,
  parseTypedAddress,
  type TypedAddress,
  verifiesSsl,
} from './connectionDraft.ts';
import { askPick, askText, type PickItem, type StepAnswer, type WizardStep } from './quickSteps.ts';
import { askTokenId, askTokenSecret } from './tokenQuestions.ts';

type Step = WizardStep<ConnectionDraft>;

/** Puts an answer into the draft and goes on, or passes Back and Esc on. */
function settle<T>(answer: StepAnswer<T>, apply: (value: T) => void): 'next' | 'back' | 'cancelled' {
  if (answer === 'back' || answer === 'cancelled') return answer;
  apply(answer.value);
  return 'next';
}

const kinds: readonly PickItem<ConnectionDraft['kind']>[] = [
  {
    label: '$(beaker) Try the demo',
    description: 'three simulated clusters on this machine',
    value: 'demo',
  },
  {
    label: '$(server) Proxmox nodes',
    description: 'read by the built-in aggregator, with an API token',
    value: 'proxmox',
  },
  {
    label: '$(cloud) Aggregator server',
    description: 'a server that already reads your clusters',
    value: 'aggregator',
  },
];

export const kindStep: Step = async (draft, position) =>
  settle(
    await askPick(
      position,
      'What should the console read?',
      // The present choice first, so that Enter keeps it.
      kinds.toSorted((a, b) => Number(b.value === draft.kind) - Number(a.value === draft.kind)),
    ),
    (kind) => {
      draft.kind = kind;
      if (kind === 'proxmox') draft.useHttps = true;
    },
  );

export const aggregatorAddressStep: Step = async (draft, position) =>
  settle(
    await askText(position, {
      prompt: 'Address of the aggregator; you can paste a URL.',
      placeholder: 'aggregator.example.net:8800',
      value: draft.host === '' ? '' : `${draft.host}:${draft.port}`,
      check: (text) => addressFault(parseTypedAddress(text)),
    }),
    (text) => {
      const address = parseTypedAddress(text);
      if ('fault' in address) return;
      draft.host = address.host;
      draft.port = address.port ?? 8800;
      if (address.https !== null) draft.useHttps = address.https;
    },
  );

export const useHttpsStep: Step = async (draft, position) =>
  settle(
    await askPick(position, `Use HTTPS for ${draft.host}:${draft.port}?`, [
      ...ordered(draft.useHttps, {
        on: { label: 'Use HTTPS', description: `https://${draft.host}:${draft.port}`, value: true },
        off: {
          label: 'Do not use HTTPS',
          description: `http://${draft.host}:${draft.port}; key and data are sent unencrypted`,
          value: false,
        },
      }),
    ]),
    (useHttps) => {
      draft.useHttps = useHttps;
    },
  );

export const verifySslStep: Step = async (draft, position) =>
  settle(
    await askPick<boolean | 'keep'>(position, 'Verify SSL?', [
      ...(verifiesSsl(draft) === null
        ? [{ label: 'Keep as it is', description: mixedText(draft), value: 'keep' as const }]
        : []),
      ...ordered(verifiesSsl(draft) ?? true, {
        on: {
          label: 'Verify SSL',
          description: 'the certificate must be trusted, or be pinned by its fingerprint',
          value: true,
        },
        off: {
          label: 'Do not verify',
          description: 'anybody in between could read the key; stays marked "not verified"',
          value: false,
        },
      }),
    ]),
    (verifySsl) => {
      if (verifySsl !== 'keep') chooseTls(draft, { verifySsl });
    },
  );

/** "not verified: pve1; the other nodes are". */
function mixedText({ nodes }: ConnectionDraft): string {
  const without = nodes.filter(({ verifySsl }) => !verifySsl).map(({ host }) => host);
  return `not verified: ${without.join(', ')}; the other nodes are`;
}

export const nodesStep: Step = async (draft, position) =>
  settle(
    await askText(position, {
      prompt: 'Address of a node; the others of its cluster are found. Several are separated by commas.',
      placeholder: 'pve1.example.net, pve2.example.net:8006',
      value: draft.nodes.map(({ host, port }) => `${host}:${port}`).join(', '),
      check: (text) => nodesFault(text),
    }),
    (text) => {
      const known = draft.nodes;
      draft.nodes = splitNodes(text).flatMap((address) => {
        if ('fault' in address) return [];
        const node = draftNode(address.host, address.port ?? 8006);
        return [known.find(({ host, port }) => host === node.host && port === node.port) ?? node];
      });
    },
  );

/** Proxmox takes 3 s to refuse a token, which a shorter limit would turn into no answer. The bounds are those of the setting. */
export const deadlineStep: Step = async (draft, position) =>
  settle(
    await askText(position, {
      prompt: 'Seconds that one call to Proxmox may take, 4 to 120. Raise it for a slow cluster.',
      value: String(draft.callDeadlineSeconds ?? 5),
      check: (text) =>
        /^\d{1,3}(\.\d+)?$/.test(text) && Number(text) >= 4 && Number(text) <= 120
          ? null
          : 'Enter a number from 4 to 120.',
    }),
    (text) => {
      const seconds = Number(text);
      draft.callDeadlineSeconds =
        seconds === 5 && draft.callDeadlineSeconds === undefined ? undefined : seconds;
    },
  );

export const keyStep: Step = async (draft, position) =>
  settle(
    await askText(position, {
      prompt: 'Key of the aggregator (X-Proxbox-API-Key). It is kept in the secret storage.',
      password: true,
      check: (text) => (text.length === 0 ? 'A key is needed.' : null),
    }),
    (key) => {
      draft.secret = key;
    },
  );

export const tokenIdStep: Step = async (draft, position) =>
  settle(await askTokenId(position, draft.tokenId), (answer) => {
    const whole = typeof answer === 'string' ? null : answer;
    draft.tokenId = typeof answer === 'string' ? answer : answer.id;
    if (whole !== null) draft.secret = whole.secret;
    draft.isTokenWhole = whole !== null;
  });

export const tokenSecretStep: Step = async (draft, position) =>
  settle(await askTokenSecret(position, draft.tokenId), ({ id, secret }) => {
    draft.tokenId = id;
    draft.secret = secret;
  });

function addressFault(address: TypedAddress): string | null {
  if ('fault' in address) return address.fault;
  if (address.host.length > 253) return 'A host name has at most 253 characters.';
  return address.port !== null && (address.port < 1 || address.port > 65535) ? 'A port is 1 to 65535.' : null;
}

function splitNodes(text: string): TypedAddress[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map(parseTypedAddress);
}

function nodesFault(text: string): string | null {
  const addresses = splitNodes(text);
  if (addresses.length === 0) return 'Enter at least one address.';
  const fault = addresses.map(addressFault).find((found) => found !== null);
  if (fault !== undefined) return fault;
  return addresses.some((address) => 'https' in address && address.https === false)
    ? 'Proxmox nodes speak HTTPS only. Leave http:// out.'
    : null;
}

/** The present choice first, so that Enter keeps it. */
function ordered<T>(current: boolean, choices: { readonly on: T; readonly off: T }): T[] {
  return current ? [choices.on, choices.off] : [choices.off, choices.on];
}
