import type { StateView, Tone } from '../stateView.ts';
import type { ActionButton, PageAction } from './pageElements.ts';

/** A cluster's nodes with their guests and memory, as they are now or as they are predicted to be. */
export interface MapBlock {
  readonly kind: 'map';
  /** The map's accessible name. */
  readonly caption: string;
  /** The label that marks the whole map as a prediction, or `null` for the live cluster. */
  readonly predictionLabel: string | null;
  /** Whether its cards are small, and name only the affected guests. */
  readonly isCompact: boolean;
  readonly nodes: readonly MapNode[];
}

/** Whether a map has so many nodes that their cards are compact, and name only the affected guests. */
export function isCrowded(nodeCount: number): boolean {
  return nodeCount > 10;
}

export interface MapNode {
  /** The node's record. */
  readonly id: string;
  readonly name: string;
  readonly menuTags: string;
  readonly state: StateView;
  /** Whether the state is assumed or predicted. It is then drawn as an outline, unlike a real problem. */
  readonly isPredicted: boolean;
  /** `null` if the node is not running, or is assumed not to. */
  readonly memory: MapMemory | null;
  readonly button: ActionButton | null;
  /** The guests that are drawn by name: those that are affected, then the largest. */
  readonly guests: readonly MapGuest[];
  /** The other guests, or `null` if there are none. */
  readonly others: MapOthers | null;
}

export interface MapMemory {
  /** "Memory 52% → 90%". */
  readonly text: string;
  /** The values in bytes. */
  readonly hint: string;
  /** The share that is in use and stays in use, from 0 to 1. `null` if unknown. */
  readonly usedRatio: number | null;
  /** The share that arriving guests add. */
  readonly addedRatio: number;
  /** Set if the usage reaches a threshold. */
  readonly tone: Tone | null;
}

export interface MapGuest {
  /** The guest's record, or `null` for guests that do not exist yet. */
  readonly id: string | null;
  readonly menuTags: string;
  readonly name: string;
  /** Its memory, its target node or its problem, in a few words. */
  readonly note: string;
  /** Its full name and state, for the tooltip and screen readers. */
  readonly description: string;
  readonly icon: string;
  readonly tone: Tone;
  /** `actual`: its real state. `predicted`: a predicted state on the same node. The others are the ends of a move. */
  readonly role: 'actual' | 'predicted' | 'leaving' | 'arriving';
}

export interface MapOthers {
  /** "14 more". */
  readonly label: string;
  readonly action: PageAction;
  /** One marker per guest, up to a limit. */
  readonly markers: readonly { readonly tone: Tone; readonly hint: string }[];
}
