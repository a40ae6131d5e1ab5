import {
  provideVSCodeDesignSystem,
  vsCodeButton,
  vsCodeDropdown,
  vsCodeOption,
  vsCodeTextField,
} from '@vscode/webview-ui-toolkit';

/**
 * Registers the `<vscode-button>`, `<vscode-dropdown>`, `<vscode-option>` and `<vscode-text-field>` elements. This is
 * the only file that imports the toolkit, so that it is easy to replace.
 */
export function registerControls(): void {
  provideVSCodeDesignSystem().register(vsCodeButton(), vsCodeDropdown(), vsCodeOption(), vsCodeTextField());
}
