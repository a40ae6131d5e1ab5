import { compareNatural, joinSentences, plainText } from '../../base/text.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import type { Block, Line, LineFact } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { downVmids, predictFailure } from '../../domain/prediction/predictFailure.ts';
import { nameText } from '../../domain/text/labels.ts';
import { reasonsFor } from '../../ha/ceph/ioVerdict.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { failingOutcomes } from '../../ha/prediction/failingOutcomes.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import { lowMemoryWarning } from '../../ha/prediction/targetLoads.ts';
import { formatGuestLabel, formatGuestTitle } from '../changes/planText.ts';
import { linkTo, section, text } from '../pages/blocks.ts';
import { warningNotice } from '../pages/dataNotices.ts';
import { joinWithCommas } from '../pages/joinWithCommas.ts';
import { nodeListParams } from '../prediction/offlineNodeNotes.ts';
import { quorumVerdict } from '../prediction/outcomeTiles.ts';
import { predictionPageMessages } from '../prediction/predictionPageMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { mutedText, type NodeContext } from './nodeContext.ts';
import { nodeFailureMessages as messages } from './nodePageMessages.ts';

/** Builds the section of the node page that predicts the effect of the node's failure. */

/** The number of guests that are named for each outcome. What If lists them all. */
const maxNames = 3;

/** Predicts the node's failure. Returns `null` if the node is offline or the cluster's state is not current. */
export function predictNodeFailure({ model, entry, node, isOutdated }: NodeContext): WhatIf | null {
  const snapshot = isOutdated ? null : snapshotForPrediction(model, entry.id);
  return snapshot === null ? null : predictFailure(snapshot, [node.name], downVmids(model, entry.id));
}

/** Builds the section that summarizes what the node's failure would do. */
export function failureSection(context: NodeContext, prediction: WhatIf | null): Block {
  const { id, node, isOutdated } = context;
  const title = messages.title({ node: nameText(node.name) });
  if (prediction === null || isOutdated) return section('failure', title, mutedText(messages.unavailable()));
  const warnings = [
    ...reasonsFor(prediction.ceph, 'blocks', 'unsafe').map((reason) => plainText(reason)),
    ...prediction.targets.filter(hasMemoryShortage).map((target) => lowMemoryWarning(nameText(target.node))),
  ];
  const offline = nodeListParams(prediction.alreadyOffline);
  const [firstUnknown = null] = prediction.missingInputs;
  const caveat = joinSentences(messages.approximate(), firstUnknown && plainText(firstUnknown));
  return section(
    'failure',
    title,
    { kind: 'facts', facts: outcomeFacts(context, prediction) },
    offline.count === 0 ? null : mutedText(predictionPageMessages.alreadyOffline(offline)),
    ...warnings.map((warning) => warningNotice(warning)),
    prediction.isExact ? null : mutedText(caveat),
    text([{ link: messages.details(), action: { kind: 'whatIf', id } }]),
  );
}

function outcomeFacts(
  context: NodeContext,
  { quorum, watchdogResets, resources, unmanaged, frozen }: WhatIf,
): LineFact[] {
  const { record } = context.entry;
  const vmidOf = ({ sid }: { readonly sid: string }): number => Number(sid.split(':')[1]);
  const resourcesWithOutcome = (...expectedOutcomes: ResourceOutcome['outcome'][]) =>
    resources.filter(({ outcome }) => expectedOutcomes.includes(outcome));
  const failingVmids = resourcesWithOutcome(...failingOutcomes).map(vmidOf);
  const notRestartedVmids = [...new Set([...failingVmids, ...unmanaged.map(({ vmid }) => vmid)])];
  // Show "None" only if the guest list and the HA status are complete.
  const isComplete =
    record.sections.resources.state === 'read' &&
    (record.mode === 'standalone' || record.sections.haStatus.state === 'read') &&
    explainHiddenData(record, 'guests') === null;
  const unknownLine: Line = [{ muted: commonMessages.unknown() }];
  const none = isComplete ? commonMessages.none() : unknownLine;
  const optionalFact = (label: string, vmids: readonly number[], tone: Tone): LineFact[] =>
    vmids.length === 0 ? [] : [{ label, line: guestsLine(context, vmids, tone) }];
  const clusterFacts: LineFact[] = [
    { label: messages.quorum(), line: quorumLine(quorum) },
    ...(watchdogResets.length === 0
      ? []
      : [
          {
            label: messages.selfFencing(),
            line: watchdogResets.map(({ node }) => nameText(node)).join(', '),
          },
        ]),
    {
      label: messages.restarted(),
      line:
        targetsLine(context, resourcesWithOutcome('recovers')) ??
        (resourcesWithOutcome('unknown').length === 0 ? none : unknownLine),
    },
  ];
  return [
    ...(record.mode === 'standalone' ? [] : clusterFacts),
    {
      label: messages.down(),
      line:
        notRestartedVmids.length === 0
          ? none
          : guestsLine(context, notRestartedVmids, failingVmids.length > 0 ? 'fail' : 'warn'),
    },
    ...optionalFact(messages.frozen(), frozen.map(vmidOf), 'fail'),
    ...optionalFact(messages.unknown(), resourcesWithOutcome('unknown').map(vmidOf), 'unknown'),
  ];
}

function quorumLine(quorum: WhatIf['quorum']): Line {
  const { remainsQuorate, votesAfter: votes, neededVotes: needed } = quorum;
  if (remainsQuorate === null) return [{ muted: commonMessages.unknown() }];
  const verdict = quorumVerdict(quorum);
  return votes === null || needed === null
    ? [verdict]
    : [verdict, ' ', { muted: messages.votes({ votes, needed }) }];
}

/** Lists each guest with its target node, or the number of guests per target if there are too many. */
function targetsLine({ model, entry }: NodeContext, recovered: readonly ResourceOutcome[]): Line | null {
  if (recovered.length === 0) return null;
  const guestLinks = recovered.flatMap(({ sid, to }) => {
    const id = model.guestId(entry.id, Number(sid.split(':')[1]));
    const guest = model.guest(id);
    return guest === undefined || to === null
      ? []
      : [linkTo(id, messages.guestOnNode({ guest: formatGuestLabel(guest), node: nameText(to) }))];
  });
  if (guestLinks.length === recovered.length && guestLinks.length <= maxNames)
    return joinWithCommas(guestLinks);
  const targets = [...new Set(recovered.flatMap(({ to }) => to ?? []))].sort(compareNatural);
  return joinWithCommas(
    targets.map((node) => {
      const count = recovered.filter(({ to }) => to === node).length;
      return linkTo(model.nodeId(entry.id, node), messages.guestCountOnNode({ count, node: nameText(node) }));
    }),
  );
}

function guestsLine({ model, entry }: NodeContext, vmids: readonly number[], tone: Tone): Line {
  const links = vmids.slice(0, maxNames).map((vmid) => {
    const id = model.guestId(entry.id, vmid);
    const guest = model.guest(id);
    return guest === undefined ? String(vmid) : linkTo(id, formatGuestTitle(guest));
  });
  const omittedCount = vmids.length - links.length;
  return [
    { coloredText: commonMessages.guestCount({ count: vmids.length }), tone },
    ': ',
    ...joinWithCommas(links),
    ...(omittedCount > 0 ? [' ', commonMessages.andMore({ count: omittedCount })] : []),
  ];
}
