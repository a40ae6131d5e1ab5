import { randomUUID } from 'node:crypto';
import * as vscode from 'vscode';
import { joinSentences } from '../../base/text.ts';
import { accessLevelMessages } from '../../contract/config/accessLevelMessages.ts';
import { type AccessChoice, type AccessLevel, accessLevels } from '../../contract/config/accessLevels.ts';
import { dedicatedTokenId, setupBlock } from '../../contract/config/pveumCommands.ts';
import {
  type ConnectionDraft,
  draftNode,
  type ParsedAddress,
  parseAddressInput,
  parseAddressList,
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

type Goal = AccessLevel | 'aggregator' | 'demo';

const levelIcons: Readonly<Record<AccessLevel, string>> = { watch: 'eye', operate: 'server', full: 'tools' };

const goals: readonly PickItem<Goal>[] = [
  ...accessLevels.map((level) => ({
    label: `$(${levelIcons[level]}) ${connectionSetupMessages[`${level}Cluster`]()}`,
    description: accessLevelMessages[level](),
    detail: accessLevelMessages[`${level}Limits`](),
    value: level,
  })),
  {
    label: `$(cloud) ${connectionSetupMessages.joinAggregator()}`,
    description: connectionSetupMessages.aggregatorDescription(),
    value: 'aggregator',
  },
  {
    label: `$(beaker) ${connectionSetupMessages.tryDemo()}`,
    description: connectionSetupMessages.demoDescription(),
    value: 'demo',
  },
];

const goalOf = ({ kind, access }: ConnectionDraft): Goal => (kind === 'proxmox' ? access : kind);

export const kindStep: Step = async (draft, position) =>
  applyAnswer(
    await showPickStep(
      position,
      connectionSetupMessages.selectKind(),
      // List the current choice first, so that Enter keeps it.
      goals.toSorted((a, b) => Number(b.value === goalOf(draft)) - Number(a.value === goalOf(draft))),
    ),
    (goal) => {
      if (goal === 'aggregator' || goal === 'demo') draft.kind = goal;
      else Object.assign(draft, { kind: 'proxmox', access: goal, useHttps: true });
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
      draft.nodes = parseAddressList(text).flatMap((address) => {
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

/** Offers the commands that create a token. The clipboard is changed only at the user's request. */
export const tokenSourceStep: Step = async (draft, position) => {
  const tokenId = dedicatedTokenId('editor', randomUUID());
  const { access: level } = draft;
  const withUniqueVmids = {
    label: `$(copy) ${connectionSetupMessages.copyTokenCommandsWithUniqueVmids()}`,
    detail: joinSentences(accessLevelMessages.uniqueVmids(), accessLevelMessages.uniqueVmidsRisk()),
    value: { level, readsLogs: true, enforcesUniqueVmids: true },
  };
  const answer = await showPickStep<AccessChoice | null>(
    position,
    connectionSetupMessages.selectTokenSource(),
    [
      {
        label: `$(copy) ${connectionSetupMessages.copyTokenCommands()}`,
        description: tokenId,
        detail: joinSentences(accessLevelMessages.logs(), accessLevelMessages[`${level}Risk`]()),
        value: { level, readsLogs: true },
      },
      {
        label: `$(copy) ${connectionSetupMessages.copyTokenCommandsWithoutLogs()}`,
        detail: accessLevelMessages[`${level}Risk`](),
        value: { level, readsLogs: false },
      },
      ...(level === 'full' ? [withUniqueVmids] : []),
      { label: `$(key) ${connectionSetupMessages.useExistingToken()}`, value: null },
    ],
  );
  if (typeof answer === 'object' && answer.value !== null)
    await vscode.env.clipboard.writeText(setupBlock({ ...answer.value, tokenId }));
  return applyAnswer(answer, (choice) => {
    draft.expectedTokenId = choice === null ? undefined : tokenId;
  });
};

export const tokenIdStep: Step = async (draft, position) =>
  applyAnswer(
    await promptForTokenId(position, draft.tokenId, draft.expectedTokenId, draft.commandsNote),
    (answer) => {
      const fullToken = typeof answer === 'string' ? null : answer;
      draft.tokenId = typeof answer === 'string' ? answer : answer.id;
      if (fullToken !== null) draft.secret = fullToken.secret;
      draft.hasFullToken = fullToken !== null;
    },
  );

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

function validateNodes(text: string): string | null {
  const addresses = parseAddressList(text);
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
