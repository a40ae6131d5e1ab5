import { joinSentences, plainText } from '../../base/text.ts';
import type { PlannedNode, RollingMessage, RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import type { RollingNode, RollingStep, RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import { guestLabel, nameText } from '../../domain/text/labels.ts';
import { rollingLabelMessages } from '../../domain/text/rollingLabelMessages.ts';
import {
  cephLabels,
  downtimeLabels,
  durationText,
  guestActionText,
  messageText,
  plannedStepText,
  previewVerdict,
  previewWarnings,
  progressLabels,
  quorumText,
  rollingGuestStateText,
  rollingTitle,
  runStateLabels,
  stepLabels,
  upToDateText,
} from '../../domain/text/rollingLabels.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

/** Formats previews and runs as lines of text. */

const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

function warningLines(warnings: readonly RollingMessage[]): string[] {
  return warnings.map((warning) => messages.warning({ text: messageText(warning) }));
}

/** Returns the verdict, the problems, and what happens on each node. */
export function previewLines(preview: RollingPreview): string[] {
  return [
    rollingTitle(preview.mode, nameText(preview.cluster)),
    joinSentences(previewVerdict(preview), durationText(preview), upToDateText(preview)),
    ...preview.blockers.map((blocker) => messages.problem({ text: messageText(blocker) })),
    ...warningLines(previewWarnings(preview)),
    ...preview.nodes.flatMap((node, index) => [
      '',
      messages.nodeHeading({ position: index + 1, node: nameText(node.node) }),
      ...indent(plannedNodeLines(node, preview.mode)),
    ]),
  ];
}

function plannedNodeLines(node: PlannedNode, mode: RollingPreview['mode']): string[] {
  return [
    messages.quorum({ result: quorumText(node.quorum) }),
    messages.ceph({ result: cephLabels[node.ceph]() }),
    ...(mode === 'reboot'
      ? []
      : [messages.pendingUpdates({ count: node.pending_updates ?? rollingLabelMessages.unknown() })]),
    messages.steps({ steps: node.steps.map(plannedStepText).join(', ') }),
    ...node.guests.map((guest) =>
      joinSentences(
        messages.guest({
          guest: guestLabel(guest),
          action: guestActionText(guest),
          downtime: downtimeLabels[guest.downtime](),
        }),
        guest.reason === null ? null : plainText(guest.reason, 400),
      ),
    ),
  ];
}

/** Returns the title and state of a run. */
export function stateLine({ mode, cluster, state }: RollingUpdate): string {
  return messages.state({ title: rollingTitle(mode, nameText(cluster)), state: runStateLabels[state]() });
}

export function stepLine({ node }: RollingNode, { kind, state, message }: RollingStep): string {
  const line = messages.step({
    node: nameText(node),
    step: stepLabels[kind](),
    state: progressLabels[state](),
  });
  return message === null ? line : joinSentences(`${line}.`, messageText(message));
}

/** Returns every step of a run, and the guests that are not on their node. */
export function detailLines({ nodes }: RollingUpdate): string[] {
  return nodes.flatMap((node) => [
    ...node.steps.map((step) => stepLine(node, step)),
    ...indent(
      node.guests
        .filter(({ state }) => state !== 'pending' && state !== 'returned')
        .map((guest) =>
          messages.guestState({ guest: guestLabel(guest), state: rollingGuestStateText(guest) }),
        ),
    ),
  ]);
}

/**
 * Returns the state of a run, any action that the user must take, and the changes that were not reverted.
 *
 * @param commandFor returns the command line for an action on this run.
 */
export function statusLines(run: RollingUpdate, commandFor: (action: string) => string): string[] {
  const { state, reason, current, manual_step: manualStep, leftovers } = run;
  const suggest = (intro: string, command: string): string[] => [intro, `  ${command}`];
  const stepCommand = (
    action: string,
    { node, step }: { readonly node: string; readonly step: string },
  ): string => `${commandFor(action)} --node ${nameText(node)} --step ${step}`;
  const isManual = state === 'waiting_for_user' && manualStep !== null;
  return [
    stateLine(run),
    ...indent([
      ...(reason === null ? [] : [messageText(reason)]),
      ...(isManual
        ? [
            messageText(manualStep.instruction),
            ...suggest(
              messages.runOnNode({ node: nameText(manualStep.node) }),
              plainText(manualStep.command),
            ),
            ...(manualStep.needs_confirmation
              ? suggest(messages.thenConfirm(), stepCommand('confirm', manualStep))
              : []),
          ]
        : []),
      ...(state === 'paused' ? suggest(messages.toResume(), commandFor('resume')) : []),
      ...(current?.can_skip === true ? suggest(messages.toSkip(), stepCommand('skip', current)) : []),
      ...warningLines(run.warnings),
      ...(leftovers.length === 0 ? [] : [`${rollingLabelMessages.changesNotReverted()}:`]),
      ...indent(
        leftovers.flatMap(({ message, command }) =>
          command === null ? [messageText(message)] : suggest(messageText(message), plainText(command)),
        ),
      ),
      ...(run.ended_at !== null && leftovers.length === 0 ? [rollingLabelMessages.allChangesReverted()] : []),
    ]),
  ];
}
