import { shellLine } from '../../../base/shellLine.ts';
import { isStartableService, osdIdOf } from '../../../contract/operate/startableServices.ts';
import type { ActionButton } from '../../../contract/pageElements.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, presetButton } from '../../text/operationButtons.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** Returns the buttons that start a service or an OSD: the operation, if the API can do that, and the command. */
export function startServiceButtons(nodeId: string, service: string): ActionButton[] {
  const osd = osdIdOf(service);
  // After repeated crashes, systemd refuses to start an OSD.
  const command =
    osd === null
      ? shellLine`systemctl start ${service}`
      : shellLine`systemctl reset-failed ceph-osd@${osd} && systemctl start ceph-osd@${osd}`;
  const label = alarmMessages.startNamedService({ service: nameText(service) });
  return [
    ...(isStartableService(service)
      ? [{ ...presetButton('start_service', [nodeId], { service }), label }]
      : []),
    ...commandButtons(nodeId, command, alarmMessages.runAsRoot()),
  ];
}
