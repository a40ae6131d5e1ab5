import type { Line, PageBlock } from '../../contract/pages/page.ts';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import { connectionStateView } from '../../domain/states/freshnessStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { buttons, pageButton, section, text } from '../pages/blocks.ts';
import { toneLabels } from '../text/rowFormatting.ts';
import { overviewMessages as messages } from './overviewMessages.ts';

/** The sections of the Overview other than its totals and its cluster table. */

/** Returns the content for a user who has no connection. */
export function welcomeSection(): PageBlock {
  return section(
    'welcome',
    messages.welcome(),
    text(messages.welcomeDetail()),
    text([{ muted: messages.demoDetail() }]),
    buttons(
      { ...pageButton('addConnection', messages.addConnection()), isPrimary: true },
      pageButton('startDemo', messages.startDemo()),
    ),
  );
}

/** Describes a connection that has not reported any cluster. */
export function emptyConnectionLine({ name, connection: { state } }: ModelConnection, nowMs: number): Line {
  const connection = nameText(name);
  if (state.kind === 'live') return [{ muted: messages.connectionWithoutClusters({ connection }) }];
  const { icon, tone, label } = connectionStateView(state, nowMs);
  return [
    { icon, tone, label: toneLabels[tone] || label },
    ' ',
    messages.connectionState({ connection, state: label }),
  ];
}
