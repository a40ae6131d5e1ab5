import type { FatedResource, WhatIf } from '../../contract/model/whatIf.ts';

/**
 * Seconds of Proxmox's HA stack: a node out of sight is fenced after 60; its lock is free 120 after it was last renewed,
 * which is when its resources are recovered; when the master dies with it, its own lock must run out first and the new
 * master waits 60 anew.
 */
export const fenceS = 60;
export const recoveryS = 120;
const takeoverS = 120;
export const recoveryAfterTakeoverS = 180;

export interface TimelineInput {
  readonly lost: readonly string[];
  /** Those of them that are off already. */
  readonly off: readonly string[];
  readonly quorum: WhatIf['quorum'];
  readonly isMasterLost: boolean;
  /** Names of nodes that reset themselves without quorum. */
  readonly resets: readonly string[];
  readonly isDisarmed: boolean;
  readonly fates: readonly FatedResource[];
}

/** What happens when, counted from the moment the nodes die. Times are the earliest, in rounds of about ten seconds. */
export function timelineOf({
  lost,
  off,
  quorum,
  isMasterLost,
  resets,
  isDisarmed,
  fates,
}: TimelineInput): WhatIf['timeline'] {
  const dying = lost.filter((name) => !off.includes(name));
  const start = [
    ...(off.length === 0
      ? []
      : [{ atS: 0, text: `${off.join(', ')} ${off.length === 1 ? 'is' : 'are'} off already.` }]),
    ...(dying.length === 0
      ? []
      : [{ atS: 0, text: `${dying.join(', ')} ${dying.length === 1 ? 'dies' : 'die'}.` }]),
  ];
  if (quorum.holds === null) return [...start, { atS: 0, text: 'Whether quorum holds is not known.' }];
  if (quorum.holds === false)
    return [
      ...start,
      { atS: 0, text: 'Quorum is lost: nothing is started or moved.' },
      ...(resets.length === 0
        ? []
        : [
            {
              atS: fenceS,
              text: `${resets.join(', ')} ${resets.length === 1 ? 'resets itself' : 'reset themselves'}.`,
            },
          ]),
    ];
  if (isDisarmed) return [...start, { atS: 0, text: 'HA is disarmed: nothing is fenced or recovered.' }];
  const takeover = isMasterLost ? [{ atS: takeoverS, text: 'Another node becomes master.' }] : [];
  const placed = fates.filter(({ from, fate }) => isPlacedAnew.has(fate) && lost.includes(from ?? ''));
  // Only a node with something to recover is fenced.
  const fenced = lost.filter((name) => placed.some(({ from }) => from === name));
  if (fenced.length === 0)
    return [...start, { atS: 0, text: 'HA has nothing to start elsewhere.' }, ...takeover];
  const ends = isMasterLost ? recoveryAfterTakeoverS : recoveryS;
  return [
    ...start,
    ...takeover,
    {
      atS: isMasterLost ? recoveryAfterTakeoverS : fenceS,
      text: `${fenced.join(', ')} ${fenced.length === 1 ? 'is' : 'are'} fenced.`,
    },
    ...endings.flatMap(({ isSo, one, many }) => {
      const count = placed.filter(isSo).length;
      return count === 0 ? [] : [{ atS: ends, text: `${count} ${count === 1 ? one : many}.` }];
    }),
  ];
}

/** Fates of resources that HA takes off a dead node, or would. */
const isPlacedAnew: ReadonlySet<FatedResource['fate']> = new Set([
  'recovers',
  'takenOver',
  'fails',
  'stuck',
  'unknown',
]);

interface Ending {
  readonly isSo: (fated: FatedResource) => boolean;
  readonly one: string;
  readonly many: string;
}

const endings: readonly Ending[] = [
  {
    isSo: ({ fate }) => fate === 'recovers',
    one: 'resource starts elsewhere',
    many: 'resources start elsewhere',
  },
  {
    isSo: ({ fate }) => fate === 'takenOver',
    one: 'stopped resource changes its node',
    many: 'stopped resources change their node',
  },
  {
    isSo: ({ fate }) => fate === 'fails',
    one: 'is placed where it cannot start',
    many: 'are placed where they cannot start',
  },
  {
    isSo: ({ fate, to }) => fate === 'unknown' && to !== null,
    one: 'is placed, but whether it starts is not known',
    many: 'are placed, but whether they start is not known',
  },
  {
    isSo: ({ fate, to }) => fate === 'unknown' && to === null,
    one: 'resource cannot be foreseen',
    many: 'resources cannot be foreseen',
  },
  {
    isSo: ({ fate }) => fate === 'stuck',
    one: 'finds no node and waits',
    many: 'find no node and wait',
  },
];
