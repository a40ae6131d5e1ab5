import { loadPreference, savePreference } from './preferences.ts';

export const themes = ['system', 'light', 'dark'] as const;
export type Theme = (typeof themes)[number];

const prefersDark = matchMedia('(prefers-color-scheme: dark)');

/** Returns the theme that the user has chosen. */
export function chosenTheme(): Theme {
  return themes.find((theme) => theme === loadPreference('theme')) ?? 'system';
}

/** Stores and applies a theme. */
export function chooseTheme(theme: Theme): void {
  savePreference('theme', theme);
  applyTheme();
}

/** Applies the chosen theme, now and whenever the system's theme changes. */
export function followTheme(): void {
  prefersDark.addEventListener('change', applyTheme);
  applyTheme();
}

function applyTheme(): void {
  const systemTheme = prefersDark.matches ? 'dark' : 'light';
  const theme = chosenTheme() === 'system' ? systemTheme : chosenTheme();
  document.documentElement.dataset.theme = theme;
  // Charts and the toolkit's controls watch this class.
  document.body.className = `vscode-${theme}`;
}
