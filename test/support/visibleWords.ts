import type { Frame, Page } from 'playwright-core';

/** Returns the words that a sighted user can read in an element: no texts for screen readers, and no closed lists. */
export async function visibleWords(page: Page | Frame, selector: string): Promise<string[]> {
  const text = await page.evaluate(`(() => {
    const root = document.querySelector(${JSON.stringify(selector)});
    const hidden = [...root.querySelectorAll('.sr, option:not(:checked)')];
    for (const element of hidden) element.style.display = 'none';
    const text = root.innerText;
    for (const element of hidden) element.style.display = '';
    return text;
  })()`);
  return String(text)
    .split(/\s+/)
    .filter((word) => /[\p{L}\p{N}]/u.test(word));
}
