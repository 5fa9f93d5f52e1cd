/** Requests to the node that served this page. */

import { token } from './token.js';

const LIMIT_MILLIS = 7000;

/** The node refused the request. */
export class Refused extends Error {
  /**
   * @param {number} status of HTTP
   * @param {string} detail for people
   */
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

/**
 * @param {string} path relative to the page, which may be behind a proxy
 * @param {{ headers?: Record<string, string>, signal: AbortSignal }} options
 * @returns {Promise<Response>} with a successful status
 */
export async function open(path, { headers = {}, signal }) {
  const known = token();
  const response = await fetch(path, {
    headers: known ? { ...headers, Authorization: `Bearer ${known}` } : headers,
    signal,
    cache: 'no-store',
  });
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    throw new Refused(response.status, String(problem.detail ?? `the node answered ${response.status}`));
  }
  return response;
}

/** @param {{ namespace: string, group: string }} of */
export function groupPath(of) {
  return `v1/namespaces/${encodeURIComponent(of.namespace)}/groups/${encodeURIComponent(of.group)}`;
}

/**
 * Reads JSON, within a time limit.
 * @param {string} path
 * @returns {Promise<any>}
 */
export async function get(path) {
  const response = await open(path, { signal: AbortSignal.timeout(LIMIT_MILLIS) });
  return response.json();
}
