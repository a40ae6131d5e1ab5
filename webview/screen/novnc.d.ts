/** Types for the parts of noVNC that the screen page uses. The package has none. */
declare module '@novnc/novnc' {
  export interface RfbEvents {
    connect: CustomEvent;
    disconnect: CustomEvent<{ readonly clean: boolean }>;
    securityfailure: CustomEvent<{ readonly status: number; readonly reason?: string }>;
  }

  export default class RFB {
    constructor(
      target: HTMLElement,
      channel: object,
      options: { readonly credentials: { readonly password: string }; readonly shared: boolean },
    );
    scaleViewport: boolean;
    background: string;
    focus(): void;
    disconnect(): void;
    sendCtrlAltDel(): void;
    addEventListener<Name extends keyof RfbEvents>(
      name: Name,
      listener: (event: RfbEvents[Name]) => void,
    ): void;
  }
}
