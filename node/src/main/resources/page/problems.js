/** Lists the groups whose work is not being done: why, and for how long. */

import { groupKey } from './cluster.js';
import { html, render } from './lit-html/lit-html.js';
import { duration, moment } from './words.js';

/** @typedef {{ namespace: string, group: string, work: string, severity: string, detail: string, incarnation?: number, since: string }} Problem */

/**
 * @param {HTMLElement} element
 * @param {Problem[]} problems
 * @param {string | null} gap what the list lacks, if anything
 * @param {number} now by the node's clock
 */
export function showProblems(element, problems, gap, now) {
  const item = (/** @type {Problem} */ problem) => {
    const since = Date.parse(problem.since);
    return html`<li title="since ${moment(since)}"><b data-alarming=${problem.severity === 'critical'}>${groupKey(problem)}, for ${duration(now - since)}:</b> ${problem.detail}</li>`;
  };
  render(html`${problems.map(item)}${gap === null ? '' : html`<li>${gap}</li>`}`, element);
}
