import type { RightsCheck } from '../../contract/access/clusterAccess.ts';
import { hasPermission } from '../../contract/access/grants.ts';
import type { Me } from '../../contract/intent/identity.ts';
import type { ProtectionLevel } from '../../contract/intent/protection.ts';
import type { Block, LineFact, ListRow, PageBlock, Span } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { hostMessages } from '../host/hostMessages.ts';
import { buttons, pageButton, section, text } from '../pages/blocks.ts';
import { accessMessages as messages } from './accessMessages.ts';
import { checkTitle, describeMissing, summarizeMissing } from './describeCheck.ts';
import { rightsMessages } from './rightsMessages.ts';

/** The sections of the Access page about clusters and approval rules. */

/** The inputs that these sections send. Their value is a cluster's ID, which `allow` prefixes with a need and a space. */
export const settingActions = [
  'allow',
  'enableWrites',
  'disableWrites',
  'protect',
  'changeRules',
  'createKey',
] as const;
export type SettingAction = (typeof settingActions)[number];

/** What the page shows about a cluster. */
export interface ClusterRights {
  readonly id: string;
  readonly key: string;
  readonly name: string;
  readonly protection: ProtectionLevel | null;
  /** A text says why there are none. */
  readonly checks: readonly RightsCheck[] | string;
}

const looks: Readonly<Record<RightsCheck['state'], readonly [Tone, icon: string]>> = {
  available: ['ok', 'pass'],
  limited: ['notice', 'info'],
  unavailable: ['off', 'lock'],
  unknown: ['unknown', 'question'],
};

/** Builds a cluster's section, with its switches and the state of each feature. */
export function clusterSection({ id, key, name, protection, checks }: ClusterRights, me: Me): PageBlock {
  const isWritable = me.writes_enabled === true && me.writable_clusters.includes(key);
  const toggle = isWritable
    ? inputLink(messages.disableWrites(), 'disableWrites', id, name)
    : inputLink(hostMessages.turnOnWrites(), 'enableWrites', id, name);
  const switches: Block = {
    kind: 'facts',
    facts: [
      {
        label: messages.writeAccess(),
        line: [
          isWritable ? messages.on() : messages.off(),
          ...(hasPermission(me, 'admin', key) ? ['\u2003', toggle] : []),
        ],
      },
      {
        label: messages.protection(),
        line: [
          protection ?? messages.defaultProtection(),
          '\u2003',
          inputLink(messages.change(), 'protect', id, name),
        ],
      },
    ],
  };
  if (typeof checks === 'string') return section(id, name, switches, text([{ muted: checks }]));
  const isIncomplete = checks.some((check) => check.state === 'unavailable' && check.name !== 'logs');
  return section(
    id,
    name,
    switches,
    {
      kind: 'list',
      caption: name,
      columns: [
        { title: messages.featureColumn() },
        { title: messages.stateColumn() },
        { title: messages.missingColumn(), isWrapped: true },
        { title: messages.actionsColumn(), align: 'end' },
      ],
      rows: checks.map((check) => featureRow(id, check)),
    },
    isIncomplete
      ? buttons({
          label: rightsMessages.allowAll(),
          action: { kind: 'input', name: 'allow', value: `full ${id}` },
        })
      : null,
  );
}

/** Builds the section with the approval rules of the aggregator. */
export function approvalSection(rules: readonly LineFact[], me: Me): PageBlock {
  return section(
    'approvals',
    messages.approvalRules(),
    {
      kind: 'facts',
      facts: rules,
    },
    me.permissions.includes('admin') && me.clusters == null
      ? buttons(pageButton('changeRules', messages.changeRules()))
      : null,
  );
}

function featureRow(clusterId: string, check: RightsCheck): ListRow {
  const { name, state } = check;
  const title = checkTitle(check);
  return {
    id: name,
    cells: [
      title,
      [{ state: stateView(rightsMessages[state], ...looks[state], describeMissing(check).join(' ')) }],
      [{ muted: summarizeMissing(check) }],
      state === 'unavailable'
        ? [inputLink(rightsMessages.allow(), 'allow', `${name} ${clusterId}`, title)]
        : '',
    ],
  };
}

function inputLink(link: string, name: SettingAction, value: string, accessibleLabel: string): Span {
  return { link, accessibleLabel, action: { kind: 'input', name, value } };
}
