import {
  type ConnectionDraft,
  draftNode,
  type ParsedAddress,
  parseAddressInput,
  updateTlsSettings,
  verifiesSsl,
} from './connectionDraft.ts';
import { connectionSetupMessages } from './connectionSetupMessages.ts';
import { tlsPromptMessages } from './tlsPromptMessages.ts';
import { promptForTokenId, promptForTokenSecret } from './tokenPrompts.ts';
import {
  type PickItem,
  type StepAnswer,
  showInputStep,
  showPickStep,
  type WizardStep,
} from './wizardSteps.ts';

/** The input steps of the connection wizard: type, address, TLS settings and credentials. */

type Step = WizardStep<ConnectionDraft>;

/** Applies an answer to the draft and continues, or passes on Back and Escape. */
function applyAnswer<T>(answer: StepAnswer<T>, apply: (value: T) => void): 'next' | 'back' | 'cancelled' {
  if (answer === 'back' || answer === 'cancelled') return answer;
  apply(answer.value);
  return 'next';
}

const kinds: readonly PickItem<ConnectionDraft['kind']>[] = [
  {
    label: `$(beaker) ${connectionSetupMessages.tryDemo()}`,
    description: connectionSetupMessages.demoDescription(),
    value: 'demo',
  },
  {
    label: `$(server) ${connectionSetupMessages.kindProxmox()}`,
    description: connectionSetupMessages.proxmoxDescription(),
    value: 'proxmox',
  },
  {
    label: `$(cloud) ${connectionSetupMessages.kindAggregator()}`,
    description: connectionSetupMessages.aggregatorDescription(),
    value: 'aggregator',
  },
];

export const kindStep: Step = async (draft, position) =>
  applyAnswer(
    await showPickStep(
      position,
      connectionSetupMessages.selectKind(),
      // List the current choice first, so that Enter keeps it.
      kinds.toSorted((a, b) => Number(b.value === draft.kind) - Number(a.value === draft.kind)),
    ),
    (kind) => {
      draft.kind = kind;
      if (kind === 'proxmox') draft.useHttps = true;
    },
  );

export const aggregatorAddressStep: Step = async (draft, position) =>
  applyAnswer(
    await showInputStep(position, {
      prompt: connectionSetupMessages.aggregatorAddressPrompt(),
      placeholder: 'aggregator.example.net:8800',
      value: draft.host === '' ? '' : `${draft.host}:${draft.port}`,
      check: (text) => validateAddress(parseAddressInput(text)),
    }),
    (text) => {
      const address = parseAddressInput(text);
      if ('validationError' in address) return;
      draft.host = address.host;
      draft.port = address.port ?? 8800;
      draft.hasExplicitScheme = address.https !== null;
      if (address.https !== null) draft.useHttps = address.https;
    },
  );

export const useHttpsStep: Step = async (draft, position) =>
  applyAnswer(
    await showPickStep(
      position,
      tlsPromptMessages.useHttpsQuestion({ address: `${draft.host}:${draft.port}` }),
      [
        ...currentFirst(draft.useHttps, {
          on: {
            label: tlsPromptMessages.useHttps(),
            description: `https://${draft.host}:${draft.port}`,
            value: true,
          },
          off: {
            label: tlsPromptMessages.useHttp(),
            description: tlsPromptMessages.useHttpDescription({ address: `${draft.host}:${draft.port}` }),
            value: false,
          },
        }),
      ],
    ),
    (useHttps) => {
      draft.useHttps = useHttps;
    },
  );

export const verifySslStep: Step = async (draft, position) =>
  applyAnswer(
    await showPickStep<boolean | 'keep'>(position, tlsPromptMessages.verifyQuestion(), [
      ...(verifiesSsl(draft) === null
        ? [
            {
              label: tlsPromptMessages.keepSettings(),
              description: partialVerificationText(draft),
              value: 'keep' as const,
            },
          ]
        : []),
      ...currentFirst(verifiesSsl(draft) ?? true, {
        on: {
          label: tlsPromptMessages.verify(),
          description: tlsPromptMessages.verifyDescription(),
          value: true,
        },
        off: {
          label: tlsPromptMessages.skipVerification(),
          description: tlsPromptMessages.skipVerificationDescription(),
          value: false,
        },
      }),
    ]),
    (verifySsl) => {
      if (verifySsl !== 'keep') updateTlsSettings(draft, { verifySsl });
    },
  );

/** Describes a draft in which only some nodes are verified. */
function partialVerificationText({ nodes }: ConnectionDraft): string {
  const unverifiedHosts = nodes.filter(({ verifySsl }) => !verifySsl).map(({ host }) => host);
  return tlsPromptMessages.partlyVerified({ hosts: unverifiedHosts.join(', ') });
}

export const nodesStep: Step = async (draft, position) =>
  applyAnswer(
    await showInputStep(position, {
      prompt: connectionSetupMessages.nodesPrompt(),
      placeholder: 'pve1.example.net, pve2.example.net:8006',
      value: draft.nodes.map(({ host, port }) => `${host}:${port}`).join(', '),
      check: (text) => validateNodes(text),
    }),
    (text) => {
      const previousNodes = draft.nodes;
      draft.nodes = splitNodes(text).flatMap((address) => {
        if ('validationError' in address) return [];
        const node = draftNode(address.host, address.port ?? 8006);
        return [previousNodes.find(({ host, port }) => host === node.host && port === node.port) ?? node];
      });
    },
  );

/**
 * Prompts for the API timeout, with the same limits as the setting. The minimum is 4 seconds, because Proxmox takes 3
 * seconds to reject a token, and a shorter timeout would hide that error.
 */
export const timeoutStep: Step = async (draft, position) =>
  applyAnswer(
    await showInputStep(position, {
      prompt: connectionSetupMessages.timeoutPrompt(),
      value: String(draft.callDeadlineSeconds ?? 5),
      check: (text) =>
        /^\d{1,3}(\.\d+)?$/.test(text) && Number(text) >= 4 && Number(text) <= 120
          ? null
          : connectionSetupMessages.timeoutOutOfRange(),
    }),
    (text) => {
      const seconds = Number(text);
      draft.callDeadlineSeconds =
        seconds === 5 && draft.callDeadlineSeconds === undefined ? undefined : seconds;
    },
  );

export const keyStep: Step = async (draft, position) =>
  applyAnswer(
    await showInputStep(position, {
      prompt: connectionSetupMessages.keyPrompt(),
      password: true,
      check: (text) => (text.length === 0 ? connectionSetupMessages.keyRequired() : null),
    }),
    (key) => {
      draft.secret = key;
    },
  );

export const tokenIdStep: Step = async (draft, position) =>
  applyAnswer(await promptForTokenId(position, draft.tokenId), (answer) => {
    const fullToken = typeof answer === 'string' ? null : answer;
    draft.tokenId = typeof answer === 'string' ? answer : answer.id;
    if (fullToken !== null) draft.secret = fullToken.secret;
    draft.hasFullToken = fullToken !== null;
  });

export const tokenSecretStep: Step = async (draft, position) =>
  applyAnswer(await promptForTokenSecret(position, draft.tokenId), ({ id, secret }) => {
    draft.tokenId = id;
    draft.secret = secret;
  });

function validateAddress(address: ParsedAddress): string | null {
  if ('validationError' in address) return address.validationError;
  if (address.host.length > 253) return connectionSetupMessages.hostTooLong();
  return address.port !== null && (address.port < 1 || address.port > 65535)
    ? connectionSetupMessages.portOutOfRange()
    : null;
}

function splitNodes(text: string): ParsedAddress[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .map(parseAddressInput);
}

function validateNodes(text: string): string | null {
  const addresses = splitNodes(text);
  if (addresses.length === 0) return connectionSetupMessages.nodesRequired();
  const validationError = addresses.map(validateAddress).find((found) => found !== null);
  if (validationError !== undefined) return validationError;
  return addresses.some((address) => 'https' in address && address.https === false)
    ? connectionSetupMessages.nodesRequireHttps()
    : null;
}

/** Lists the current choice first, so that Enter keeps it. */
function currentFirst<T>(current: boolean, choices: { readonly on: T; readonly off: T }): T[] {
  return current ? [choices.on, choices.off] : [choices.off, choices.on];
}
