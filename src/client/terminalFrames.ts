import { encodeUtf8 } from '../base/utf8.ts';

/* Input frames of Proxmox's termproxy protocol. The bytes of one character can span two frames. */

/** Maximum payload of an input frame, in bytes. Pasted text is split into several frames. */
const maxPayloadBytes = 4_096;

/** The frame that keeps an idle connection open. Send it after 30 seconds without input. */
export const keepAliveFrame: Uint8Array = encodeUtf8('2');

/** Encodes keyboard input as frames. */
export function inputFrames(text: string): Uint8Array[] {
  const bytes = encodeUtf8(text);
  const frames: Uint8Array[] = [];
  for (let start = 0; start < bytes.length; start += maxPayloadBytes) {
    const piece = bytes.subarray(start, start + maxPayloadBytes);
    frames.push(Uint8Array.of(...encodeUtf8(`0:${piece.length}:`), ...piece));
  }
  return frames;
}

/** Encodes a terminal resize as a frame. */
export function resizeFrame(columns: number, rows: number): Uint8Array {
  return encodeUtf8(`1:${columns}:${rows}:`);
}
