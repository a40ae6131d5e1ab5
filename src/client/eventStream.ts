import { createParser, type EventSourceParser } from 'eventsource-parser';
import { clientMessages } from './clientMessages.ts';

/** Parses server-sent event streams. */

/** One server-sent event. */
export interface StreamEvent {
  /** `message` if the frame has no event name. */
  readonly event: string;
  readonly data: string;
  /** The ID of this event, or else of the latest event that had one. */
  readonly id: string;
}

/** Maximum size of an unfinished event, in characters. The snapshot of a large fleet is one event of several megabytes. */
const defaultMaxEventLength = 128 * 1_048_576;

/** Parses server-sent events from decoded text chunks, with a size limit and with IDs carried over as in `EventSource`. */
export class EventStreamParser {
  readonly #parser: EventSourceParser;

  constructor(onEvent: (event: StreamEvent) => void, maxEventLength = defaultMaxEventLength) {
    let lastId = '';
    this.#parser = createParser({
      maxBufferSize: maxEventLength,
      onEvent({ event = 'message', data, id = lastId }) {
        lastId = id;
        onEvent({ event, data, id });
      },
      onError({ type }) {
        // The other errors are unknown or invalid fields, which the standard says to ignore.
        if (type === 'max-buffer-size-exceeded') throw new Error(clientMessages.streamEventTooLarge());
      },
    });
  }

  /** Parses the next chunk. Throws if an event exceeds the size limit. */
  push(chunk: string): void {
    this.#parser.feed(chunk);
  }
}
