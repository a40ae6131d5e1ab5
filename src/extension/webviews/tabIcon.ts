import * as vscode from 'vscode';
import type { PageType } from '../../ui/host/pageTypes.ts';

/** Outlines on a grid of 16 by 16. The oldest supported editor accepts no codicon for a tab. */
const outlines: Readonly<Record<PageType, string>> = {
  'proxbox.overview': 'M2 2h5v5H2zM9 2h5v5H9zM2 9h5v5H2zM9 9h5v5H9z',
  'proxbox.alarms': 'M2 12h12l-2-3V6a4 4 0 0 0-8 0v3zM6 14h4',
  'proxbox.alarm': 'M8 2l7 12H1zM8 6v4M8 11v1.5',
  'proxbox.approvalList': 'M2 4l1 1 2-2M7 4h7M2 11l1 1 2-2M7 11h7',
  'proxbox.haStatus': 'M6 2h4v4H6zM1 10h4v4H1zM11 10h4v4h-4zM8 6v2M3 10V8h10v2',
  'proxbox.node': 'M2 3h12v4H2zM2 9h12v4H2zM4 5h2M4 11h2',
  'proxbox.guest': 'M2 3h12v8H2zM8 11v3M5 14h6',
  'proxbox.guests': 'M2 4h2M6 4h8M2 8h2M6 8h8M2 12h2M6 12h8',
  'proxbox.plan': 'M3 2h10v12H3zM8 4v4M6 6h4M6 11h4',
  'proxbox.deletion': 'M3 2h10v12H3zM5 8l2 2 4-4',
  'proxbox.difference': 'M2 5h11l-3-3M14 11H3l3 3',
  'proxbox.access': 'M3 7h10v7H3zM5 7V5a3 3 0 0 1 6 0v2M8 9v3',
  'proxbox.updates': 'M8 2v9M4 7l4 4 4-4M2 14h12',
  'proxbox.rollingUpdate': 'M14 8a6 6 0 1 1-1-3.3M13 1v4H9',
  'proxbox.timeline': 'M14 8A6 6 0 1 1 2 8a6 6 0 0 1 12 0M8 4v4l3 2',
  'proxbox.backups': 'M2 3h12v3H2zM3 6v8h10V6M6 9h4',
  'proxbox.dataLoss': 'M2 3h12v3H2zM3 6v8h10V6M6 8l4 4M10 8l-4 4',
  'proxbox.capacity': 'M2 14h12M4 14V9M8 14V2M12 14V6',
  'proxbox.whatIf': 'M9 1L3 9h5l-1 6 6-8H8z',
};

/** Returns the icon for the tab of a page, in the colors of light and dark themes. */
export function tabIcon(type: PageType): { readonly light: vscode.Uri; readonly dark: vscode.Uri } {
  const inColor = (color: string): vscode.Uri => {
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="${outlines[type]}" fill="none" stroke="${color}" stroke-width="1.2" stroke-linejoin="round"/></svg>`;
    return vscode.Uri.parse(`data:image/svg+xml;base64,${Buffer.from(svg).toString('base64')}`);
  };
  return { light: inColor('#424242'), dark: inColor('#c5c5c5') };
}
