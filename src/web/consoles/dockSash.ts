import { loadPreference, savePreference } from '../preferences.ts';
import { webMessages } from '../webMessages.ts';

/** The limits and the step of the consoles' height, in percent of the window. */
const heights = { min: 15, initial: 60, max: 90, step: 5 };

/** Creates the bar that resizes the consoles, by dragging or with the arrow keys. The height is remembered. */
export function createSash(): HTMLElement {
  const sash = Object.assign(document.createElement('div'), { className: 'dock-sash', tabIndex: 0 });
  sash.setAttribute('role', 'separator');
  sash.setAttribute('aria-label', webMessages.resizeConsoles());
  let height = heights.initial;
  const resize = (percent: number): void => {
    height = Math.round(Math.min(heights.max, Math.max(heights.min, percent)));
    document.documentElement.style.setProperty('--dock-height', `${height}dvh`);
    sash.setAttribute('aria-valuenow', String(height));
    savePreference('consoleHeight', height);
  };
  resize(Number(loadPreference('consoleHeight')) || heights.initial);
  sash.addEventListener('pointerdown', ({ pointerId }) => sash.setPointerCapture(pointerId));
  sash.addEventListener('pointermove', ({ pointerId, clientY }) => {
    if (sash.hasPointerCapture(pointerId)) resize(100 * (1 - clientY / innerHeight));
  });
  sash.addEventListener('keydown', (event) => {
    if (event.key !== 'ArrowUp' && event.key !== 'ArrowDown') return;
    event.preventDefault();
    resize(height + (event.key === 'ArrowUp' ? heights.step : -heights.step));
  });
  return sash;
}
