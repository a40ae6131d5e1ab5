import { formatDuration } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { Block, Line, ListBlock, ListRow, PageBlock, Span } from '../../contract/pages/page.ts';
import type { ActionButton, Banner } from '../../contract/pages/pageElements.ts';
import type {
  Leftover,
  ManualStep,
  RollingGuest,
  RollingNode,
  RollingStep,
  RollingUpdate,
} from '../../contract/rolling/rollingUpdate.ts';
import { nameText } from '../../domain/text/labels.ts';
import { rollingLabelMessages } from '../../domain/text/rollingLabelMessages.ts';
import {
  messageText,
  plannedStepText,
  rollingGuestStateText,
  stepLabels,
} from '../../domain/text/rollingLabels.ts';
import { bannerBlock, buttons, pageButton, section, text, verdictBanner } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { guestList, messageLines, nodeExpander, type PageScope, recordLink } from './rollingBlocks.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';
import { currentStepText, progressState, rollingUpdateState, stepKey } from './rollingStates.ts';

/** Builds a rolling update's progress page: its state, manual step, unreverted changes, nodes and steps. */

export interface ProgressScope extends PageScope {
  /** Added to the aggregator's times to get local times. */
  readonly clockOffsetMs: number;
  /** Why the user cannot control the run, or `null` if they can. */
  readonly controlRejection: string | null;
  /** Whether the nodes can be reached with SSH. Simulated nodes cannot. */
  readonly hasSsh: boolean;
  /** Whether the last request failed, so that the run may have advanced. */
  readonly isStale: boolean;
}

export function progressBlocks(scope: ProgressScope, run: RollingUpdate): PageBlock[] {
  const manualStep = run.state === 'waiting_for_user' && !scope.isStale ? run.manual_step : null;
  return [
    ...(scope.isStale ? [] : [bannerBlock(statusBanner(scope, run))]),
    ...(manualStep === null ? [] : [manualStepSection(scope, manualStep)]),
    ...messageLines('warning', run.warnings),
    ...(run.leftovers.length === 0 ? [] : [unrevertedChangesSection(scope, run.leftovers)]),
    section('nodes', commonMessages.nodes(), nodeList(scope, run)),
  ];
}

/** Returns a button whose input identifies the step, so that a late click cannot affect the next step. */
function stepButton(
  scope: ProgressScope,
  name: string,
  label: string,
  step: Pick<ManualStep, 'node' | 'step'>,
): ActionButton {
  return {
    label,
    disabledReason: scope.controlRejection,
    isReasonShownElsewhere: true,
    action: { kind: 'input', name, value: stepKey(step) },
  };
}

function statusBanner(scope: ProgressScope, run: RollingUpdate): Banner {
  const { current, reason, leftovers } = run;
  const state = rollingUpdateState(run);
  const count = leftovers.length;
  const result =
    count > 0 ? messages.unrevertedChangeCount({ count }) : rollingLabelMessages.allChangesReverted();
  const detail =
    run.ended_at !== null
      ? result
      : joinSentences(
          reason === null ? null : messageText(reason),
          run.state === 'running' ? null : state.explanation,
        );
  return {
    ...verdictBanner(
      'status',
      state,
      currentStepText(run) ?? state.explanation,
      detail === '' ? null : detail,
    ),
    buttons:
      current?.can_skip === true && run.state !== 'running'
        ? [stepButton(scope, 'skip', messages.skip(), current)]
        : [],
  };
}

function manualStepSection(scope: ProgressScope, step: ManualStep): PageBlock {
  const command = plainText(step.command, 400);
  return {
    ...section(
      'manualStep',
      messages.commandForNode({ node: nameText(step.node) }),
      text(messageText(step.instruction)),
      text([{ code: command }]),
      text(messages.keepShellOpen()),
      buttons(
        scope.hasSsh ? { ...pageButton('ssh', messages.openTerminal()), isPrimary: true } : null,
        { ...pageButton('console', messages.openNodeShell()), isPrimary: !scope.hasSsh },
        { label: messages.copyCommand(), action: { kind: 'copy', text: command } },
        step.needs_confirmation ? stepButton(scope, 'confirm', messages.confirm(), step) : null,
      ),
      text([{ muted: step.needs_confirmation ? messages.confirmHint() : messages.detectHint() }]),
    ),
    tone: 'warn',
  };
}

function unrevertedChangesSection(scope: PageScope, leftovers: readonly Leftover[]): PageBlock {
  const caption = rollingLabelMessages.changesNotReverted();
  const hasCommands = leftovers.some(({ command }) => command !== null);
  const rows = leftovers.map(({ message, vmid, command }): ListRow => {
    const sentence = messageText(message);
    const code = plainText(command ?? '', 400);
    const copy: Span = { link: messages.copyCommand(), action: { kind: 'copy', text: code } };
    return {
      cells: [
        [vmid === null ? sentence : recordLink(scope, vmid, sentence)],
        ...(command !== null ? [[{ code }], [copy]] : hasCommands ? ['', ''] : []),
      ],
    };
  });
  const columns = [
    { title: messages.change() },
    ...(hasCommands ? [{ title: messages.revertCommand() }, { title: '' }] : []),
  ];
  return { ...section('leftovers', caption, { kind: 'list', caption, columns, rows }), tone: 'warn' };
}

function nodeList(scope: ProgressScope, run: RollingUpdate): ListBlock {
  return {
    kind: 'list',
    caption: commonMessages.nodes(),
    columns: [
      { title: commonMessages.node() },
      { title: commonMessages.state() },
      { title: messages.steps() },
      { title: messages.duration(), align: 'end', priority: 2 },
    ],
    rows: run.nodes.map((node, index) => {
      const started = node.steps.find((step) => step.started_at !== null)?.started_at ?? null;
      // A canceled step has no end time, so use the run's.
      const ended = node.steps.findLast((step) => step.started_at !== null)?.ended_at ?? run.ended_at;
      return {
        id: node.node,
        expander: nodeExpander(scope, node.node, node.state === 'active', () =>
          nodeDetails(scope, run, node),
        ),
        cells: [
          [
            recordLink(
              scope,
              node.node,
              messages.position({ position: index + 1, node: nameText(node.node) }),
            ),
          ],
          [{ state: progressState(node.state, run) }],
          [stepMarkers(run, node)],
          durationLine(scope, { state: node.state, started_at: started, ended_at: ended }),
        ],
      };
    }),
  };
}

function stepMarkers(run: RollingUpdate, { steps }: RollingNode): Span {
  const done = steps.filter(({ state }) => state === 'done' || state === 'skipped').length;
  return {
    label: messages.stepsDone({ done, total: steps.length }),
    statusMarkers: steps.map(({ kind, state }) => {
      const { tone, label } = progressState(state, run);
      return { tone, hint: messages.stepState({ step: stepLabels[kind](), state: label }) };
    }),
  };
}

function durationLine(
  { clockOffsetMs }: ProgressScope,
  {
    state,
    started_at: startSeconds,
    ended_at: endSeconds,
  }: Pick<RollingStep, 'state' | 'started_at' | 'ended_at'>,
): Line {
  if (startSeconds === null) return '';
  if (state === 'active') return [{ sinceMs: startSeconds * 1000 + clockOffsetMs }];
  return endSeconds === null ? '' : formatDuration(Math.max(0, endSeconds - startSeconds) * 1000);
}

function nodeDetails(
  scope: ProgressScope,
  run: RollingUpdate,
  { node, steps, guests }: RollingNode,
): Block[] {
  const stateColumn = {
    column: { title: commonMessages.state() },
    cell: (guest: RollingGuest): Line =>
      guest.state === 'not_returned'
        ? [{ coloredText: rollingGuestStateText(guest), tone: 'warn' }]
        : rollingGuestStateText(guest),
  };
  return [
    {
      kind: 'list',
      caption: messages.stepsOnNode({ node: nameText(node) }),
      columns: [
        { title: messages.step() },
        { title: commonMessages.state() },
        { title: messages.details() },
        { title: messages.duration(), align: 'end', priority: 2 },
      ],
      rows: steps.map((step) => ({
        cells: [
          plannedStepText(step),
          [{ state: progressState(step.state, run) }],
          step.message === null ? '' : messageText(step.message),
          durationLine(scope, step),
        ],
      })),
    },
    ...(guests.length === 0
      ? []
      : [guestList(scope, messages.guestsOnNode({ node: nameText(node) }), guests, stateColumn)]),
  ];
}
