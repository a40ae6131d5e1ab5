import { shellLine } from '../../../base/shellLine.ts';
import { isStartableService } from '../../../contract/operate/startableServices.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import { nameText } from '../../text/labels.ts';
import { commandButtons, presetButton, rootButton } from '../../text/operationButtons.ts';
import { operationLabelMessages } from '../../text/operationLabelMessages.ts';
import { alarmMessages } from '../alarmMessages.ts';

/** Returns the buttons that start a service or an OSD: the operation, if the API can do that, and the command. */
export function startServiceButtons(nodeId: string, service: string): ActionButton[] {
  if (!isStartableService(service))
    return commandButtons(nodeId, shellLine`systemctl start ${service}`, operationLabelMessages.fixAsRoot());
  const start = presetButton('start_service', [nodeId], { service });
  return [
    { ...start, label: alarmMessages.startNamedService({ service: nameText(service) }) },
    rootButton(start),
  ];
}
