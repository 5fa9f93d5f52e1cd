/** Server-sent events by fetch: EventSource sends no Authorization header. */

import { open } from './api.js';

/** The node sends a comment at least every 15 seconds: a stream that is silent for longer is dead. */
const SILENT_MILLIS = 35_000;

/**
 * One event. An event without data has only an id: everything up to that id has been received.
 * @typedef {{ event: string, id: string | null, data: string | null }} ServerEvent
 */

/**
 * Splits text into lines. A line may span many chunks, so each chunk is searched only once.
 * @param {ReadableStream<Uint8Array>} body
 * @param {() => void} heard is called for each chunk
 */
async function* lines(body, heard) {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  /** @type {string[]} */
  let begun = [];
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      heard();
      const parts = decoder.decode(value, { stream: true }).split('\n');
      for (let i = 0; i < parts.length - 1; i++) {
        begun.push(parts[i]);
        yield begun.join('');
        begun = [];
      }
      begun.push(parts[parts.length - 1]);
    }
  } finally {
    await reader.cancel().catch(() => {});
  }
}

/**
 * Reads a stream until it ends, fails or falls silent.
 * @param {string} path
 * @param {{ after: string | null, cluster?: string | null, opened?: (cluster: string | null) => void,
 *   heard?: () => void, ending?: AbortController }} options after is the id of the last known event, and cluster the one that it came from
 * @returns {AsyncGenerator<ServerEvent>}
 */
export async function* events(path, { after, cluster = null, opened = () => {}, heard = () => {}, ending = new AbortController() }) {
  let silence = setTimeout(() => ending.abort(), SILENT_MILLIS);
  const alive = () => {
    clearTimeout(silence);
    silence = setTimeout(() => ending.abort(), SILENT_MILLIS);
    heard();
  };
  /** @type {Record<string, string>} */
  const headers = { Accept: 'text/event-stream' };
  if (after !== null) headers['Last-Event-ID'] = after;
  if (cluster !== null) headers['Gm-Cluster-Id'] = cluster;
  try {
    const response = await open(path, { headers, signal: ending.signal });
    opened(response.headers.get('Gm-Cluster-Id'));
    alive();
    /** @type {ServerEvent} */
    let next = { event: 'message', id: null, data: null };
    for await (const line of lines(/** @type {ReadableStream<Uint8Array>} */ (response.body), alive)) {
      if (line === '') {
        if (next.id !== null || next.data !== null) yield next;
        next = { event: 'message', id: null, data: null };
      } else if (line.startsWith('event: ')) next.event = line.slice(7);
      else if (line.startsWith('id: ')) next.id = line.slice(4);
      else if (line.startsWith('data: ')) next.data = line.slice(6);
    }
  } finally {
    clearTimeout(silence);
    ending.abort();
  }
}
