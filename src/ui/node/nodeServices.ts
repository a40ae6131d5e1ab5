import { capitalize, compareNatural, plainText } from '../../base/text.ts';
import type { NodeService } from '../../contract/model/nodeDetail.ts';
import type { Block } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isProblemTone, notReportedState, stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { warningNotice } from '../pages/dataNotices.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { listContent, type NodeContext, stateLine } from './nodeContext.ts';
import { nodeServiceMessages as messages } from './nodeTabMessages.ts';

/** Builds the Services tab of the node page. */

/** Services that every node needs. Others may be stopped on purpose, such as `systemd-timesyncd` if chrony is used. */
const requiredServices = ['pve-cluster', 'pvedaemon', 'pveproxy', 'pvescheduler', 'pvestatd', 'qmeventd'];
const haServices = ['pve-ha-crm', 'pve-ha-lrm'];

/** Builds the Services tab. */
export function serviceBlocks({ model, entry, partResult, isOutdated }: NodeContext): Block[] {
  const services = partResult('services');
  const required = [
    ...requiredServices,
    ...(entry.record.mode === 'standalone' ? [] : ['corosync']),
    ...(model.index(entry.id).ids.ha.size === 0 ? [] : haServices),
  ];
  return listContent(services, messages.empty(), (list) => {
    const rows = list
      .toSorted((a, b) => compareNatural(a.name, b.name))
      .map((service) => ({ service, state: serviceState(service, required.includes(service.name)) }));
    const problems = rows.flatMap(({ service, state }) =>
      isProblemTone(state.tone) ? nameText(service.name) : [],
    );
    return [
      ...(problems.length === 0
        ? []
        : [warningNotice(messages.notRunning({ services: problems.join(', '), count: problems.length }))]),
      {
        kind: 'list',
        caption: messages.services(),
        isDense: true,
        columns: [
          { title: messages.service() },
          { title: commonMessages.state() },
          { title: messages.startup(), priority: 2 },
          { title: messages.description(), isWide: true },
        ],
        rows: rows.map(({ service: { name, unitState, description }, state }) => ({
          cells: [
            nameText(name),
            stateLine(state, isOutdated || services.errorText !== null),
            unitState === 'not-found' ? '' : capitalize(nameText(unitState ?? '')),
            plainText(description ?? '', 200),
          ],
        })),
      },
    ];
  });
}

function serviceState({ name, state, activeState, unitState }: NodeService, isRequired: boolean): StateView {
  const explanation = messages.systemdState({ state: plainText(state ?? activeState ?? '', 40) });
  const check = messages.checkService({ service: nameText(name) });
  if (unitState === 'not-found' && !isRequired)
    return stateView(messages.notInstalled, 'off', 'circle-slash', explanation);
  switch (activeState) {
    case 'active':
    case 'reloading':
      return stateView(state === 'running' ? messages.running : messages.active, 'ok', 'pass', explanation);
    case 'activating':
      return stateView(messages.starting, 'busy', 'sync', explanation);
    case 'deactivating':
      return stateView(messages.stopping, 'busy', 'sync', explanation);
    case 'failed':
      return stateView(messages.failed, 'fail', 'error', explanation, check);
    case 'inactive':
      return isRequired
        ? stateView(messages.stopped, 'fail', 'error', explanation, check)
        : stateView(messages.stopped, 'off', 'circle-slash', explanation);
    default:
      return notReportedState();
  }
}
