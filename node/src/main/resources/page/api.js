/** Requests to the node that served this page. */

import { token } from './token.js';

const LIMIT_MILLIS = 7000;

/** The node refused the request. */
export class Refused extends Error {
  /**
   * @param {number} status of HTTP
   * @param {string} detail for people
   * @param {string[]} [namespaces] where the caller may have the right that it lacks for the whole cluster
   */
  constructor(status, detail, namespaces = []) {
    super(detail);
    this.status = status;
    this.namespaces = namespaces;
  }
}

/**
 * Whether the node refused a request with this status.
 * @param {unknown} problem
 * @param {number} status
 * @returns {problem is Refused}
 */
export function hasStatus(problem, status) {
  return problem instanceof Refused && problem.status === status;
}

/**
 * Says why a panel has no data. A refusal names the missing right.
 * @param {unknown} problem
 */
export function whyUnknown(problem) {
  if (hasStatus(problem, 403)) return `Not allowed: ${problem.message}.`;
  return `Unknown: ${problem instanceof Refused ? problem.message : 'the node does not answer'}.`;
}

/**
 * @param {string} path relative to the page, which may be behind a proxy
 * @param {{ headers?: Record<string, string>, signal: AbortSignal }} options
 * @returns {Promise<Response>} with a successful status
 */
export async function open(path, { headers = {}, signal }) {
  const known = token();
  const odd = known?.match(/[^!-~]/u)?.[0].codePointAt(0);
  if (odd !== undefined) {
    throw new Refused(401, `it has the character U+${odd.toString(16).toUpperCase().padStart(4, '0')}, such as a curly quote or an invisible space from copying`);
  }
  const response = await fetch(path, {
    headers: known ? { ...headers, Authorization: `Bearer ${known}` } : headers,
    signal,
    cache: 'no-store',
  });
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    const namespaces = response.headers.get('Gm-Namespaces')?.match(/[^,]+/g) ?? [];
    throw new Refused(response.status, String(problem.detail ?? `the node answered ${response.status}`), namespaces);
  }
  return response;
}

/** @param {string} namespace empty for the whole cluster */
export function namespacePath(namespace) {
  return namespace === '' ? 'v1' : `v1/namespaces/${encodeURIComponent(namespace)}`;
}

/** @param {{ namespace: string, group: string }} of */
export function groupPath(of) {
  return `${namespacePath(of.namespace)}/groups/${encodeURIComponent(of.group)}`;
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
