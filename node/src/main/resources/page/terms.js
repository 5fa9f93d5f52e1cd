/** Who has led each group. Only the groups that are on the screen are asked for. */

import { get, groupPath, whyUnknown } from './api.js';

const MOST_GROUPS = 200;
/** The shortest time between two requests for a group; after a failure, ten times as long. */
const PAUSE_MILLIS = 1000;

/**
 * @typedef {{ memberId: string, token: number, since: number, earlier: boolean, until: number | null, reason: string,
 *   why: string }} Term times are in milliseconds since 1970; earlier if it led already when the record began
 * @typedef {{ terms: Term[], problem: string | null }} Record the newest term first
 */

export class Terms {
  /** @type {Map<string, Record & { view: number, notBefore: number }>} the most recently used last */
  #known = new Map();

  /** @param {() => void} changed is called when an answer has come */
  constructor(changed) {
    this.changed = changed;
  }

  /**
   * What is known now; asks if that may be out of date.
   * @param {import('./cluster.js').Group} group
   * @returns {Record}
   */
  of(group) {
    const known = this.#known.get(group.key) ?? { terms: [], problem: null, view: -1, notBefore: 0 };
    this.#known.delete(group.key);
    this.#known.set(group.key, known);
    if (this.#known.size > MOST_GROUPS) this.#known.delete(this.#known.keys().next().value ?? '');
    if (known.view !== group.leadView && Date.now() >= known.notBefore) void this.#ask(group, known);
    return known;
  }

  /**
   * @param {import('./cluster.js').Group} group
   * @param {Record & { view: number, notBefore: number }} known
   */
  async #ask(group, known) {
    const view = group.leadView;
    known.notBefore = Infinity;
    try {
      const answer = await get(`${groupPath(group)}/leaders?consistency=stale`);
      known.terms = answer.terms.map((/** @type {any} */ term) => ({
        memberId: term.memberId,
        token: term.token,
        since: Date.parse(term.since),
        earlier: term.view === undefined,
        until: term.end ? Date.parse(term.end.at) : null,
        reason: term.end?.reason ?? '',
        why: term.end?.why ?? '',
      }));
      known.problem = null;
    } catch (problem) {
      known.problem = whyUnknown(problem);
    }
    if (known.problem === null) known.view = view;
    known.notBefore = Date.now() + PAUSE_MILLIS * (known.problem === null ? 1 : 10);
    this.changed();
  }
}
