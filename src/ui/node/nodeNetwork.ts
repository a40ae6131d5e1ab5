import { compareNatural, plainText } from '../../base/text.ts';
import type { NodeInterface } from '../../contract/model/nodeDetail.ts';
import type { Block } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { warningNotice } from '../pages/dataNotices.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { listContent, mutedText, type NodeContext, stateLine } from './nodeContext.ts';
import { nodeNetworkMessages as messages } from './nodeTabMessages.ts';

/** Builds the Network tab of the node page. */

const typeLabels: ReadonlyMap<string | null, string> = new Map([
  ['eth', messages.device()],
  ['bridge', messages.bridge()],
  ['bond', messages.bond()],
  ['vlan', messages.vlan()],
]);

/** Builds the Network tab. */
export function networkBlocks({ partResult, isOutdated }: NodeContext): Block[] {
  const network = partResult('network');
  const list = (texts: readonly string[]): string => texts.map(nameText).join(', ');
  return listContent(network, messages.empty(), (interfaces) => [
    ...(interfaces.some(({ type }) => type === 'bridge' || type === 'OVSBridge')
      ? []
      : [warningNotice(messages.noBridges())]),
    {
      kind: 'list',
      caption: messages.interfaces(),
      columns: [
        { title: messages.name() },
        { title: commonMessages.type(), priority: 2 },
        { title: commonMessages.state() },
        { title: messages.addresses() },
        { title: messages.gateway(), priority: 2, isTitleRequired: true },
        { title: messages.ports(), isTitleRequired: true },
        { title: messages.options(), priority: 3 },
        { title: commonMessages.comment(), priority: 3 },
      ],
      rows: interfaces
        .toSorted((a, b) => compareNatural(a.name, b.name))
        .map((row) => ({
          cells: [
            nameText(row.name),
            typeLabels.get(row.type) ?? nameText(row.type ?? ''),
            stateLine(interfaceState(row), isOutdated || network.errorText !== null),
            list(row.addresses),
            list(row.gateways),
            list(row.ports),
            list(optionsOf(row)),
            plainText(row.comment ?? '', 200),
          ],
        })),
    },
    mutedText(messages.scope()),
  ]);
}

function interfaceState({ isActive, isAutostart }: NodeInterface): StateView {
  if (isActive === null) return notReportedState();
  if (isActive) return stateView(messages.active, 'ok', 'pass', messages.activeExplanation());
  return isAutostart === true
    ? stateView(messages.inactive, 'warn', 'warning', messages.shouldBeActive())
    : stateView(messages.inactive, 'off', 'circle-slash', messages.inactiveExplanation());
}

function optionsOf({ bondMode, isVlanAware, mtu }: NodeInterface): string[] {
  return [
    bondMode,
    isVlanAware === true ? messages.vlanAware() : null,
    mtu === null ? null : messages.mtu({ mtu }),
  ].filter((option) => option !== null);
}
