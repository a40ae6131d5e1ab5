import type { StateView } from '../../contract/stateView.ts';

/** Colors a normal state green. Use it where the state reports health, and not merely a setting. */
export function withHealthyTone(state: StateView): StateView {
  return state.tone === 'neutral' ? { ...state, tone: 'ok' } : state;
}
