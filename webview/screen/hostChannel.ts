/**
 * A WebSocket-like adapter through which noVNC talks to the extension host. It starts out open, because the extension
 * opens the console before it notifies the page.
 */
export class HostChannel {
  binaryType = 'arraybuffer';
  protocol = 'binary';
  readyState: number = WebSocket.OPEN;
  onopen: (() => void) | null = null;
  onmessage: ((event: { readonly data: ArrayBuffer }) => void) | null = null;
  onclose: ((event: { readonly code: number; readonly reason: string }) => void) | null = null;
  onerror: (() => void) | null = null;
  readonly send: (bytes: Uint8Array) => void;

  /** @param send forwards bytes to the VM. They are valid only during the call. */
  constructor(send: (bytes: Uint8Array) => void) {
    this.send = send;
  }

  receive(bytes: Uint8Array): void {
    // Copy the bytes, because they may be a view of a larger buffer.
    this.onmessage?.({ data: bytes.slice().buffer });
  }

  close(): void {
    if (this.readyState === WebSocket.CLOSED) return;
    this.readyState = WebSocket.CLOSED;
    this.onclose?.({ code: 1000, reason: '' });
  }
}
