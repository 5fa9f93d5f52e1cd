/** Shows the verdict, the nodes, and the age of the data. */

import { html, render } from './lit-html/lit-html.js';
import { signOut, token } from './token.js';
import { duration, number } from './words.js';

/** The page polls every two seconds. */
const FRESH_MILLIS = 5000;

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {import('./verdict.js').NodeState} node */
function nodeItem(node) {
  const state = node.isSilent ? 'does not answer' : node.isInDoubt ? 'unknown' : node.role || 'follower';
  const name = node.address && !node.isSelf ? html`<a href="${node.address}/" rel="noreferrer">${node.nodeId}</a>` : html`<b>${node.nodeId}</b>`;
  return html`<li data-alarming=${node.isSilent}>${name}<span>${state}</span><span class="load">${node.members === null ? '' : `monitors ${number(node.members)}`}</span></li>`;
}

/**
 * @param {import('./verdict.js').Verdict} verdict
 * @param {string} clusterName
 */
export function showVerdict(verdict, clusterName) {
  document.body.dataset.state = verdict.state;
  document.title = `${verdict.state === 'bad' ? '⚠ ' : ''}${clusterName || 'Group membership'}`;
  part('decides').textContent = verdict.answer;
  render(html`${verdict.why}`, part('why'));
  render(html`${verdict.nodes.map(nodeItem)}`, part('nodes'));
  // screen readers announce only changes of the verdict
  const said = part('announcement');
  if (said.textContent !== verdict.answer) said.textContent = verdict.answer;
}

/**
 * @param {import('./live.js').Live} live
 * @param {import('./cluster.js').Group | undefined} group that was chosen
 * @param {number} now by this machine's clock
 */
export function showFreshness(live, group, now) {
  const age = now - live.heardAt;
  const isLive = live.isStreaming && age < FRESH_MILLIS;
  document.body.dataset.live = String(isLive);
  const newest = live.cluster.changes.at(-1)?.at ?? null;
  render(
    html`<span class="live">${isLive ? 'Live' : live.heardAt === 0 || live.refusal ? 'Not connected' : `Not live: ${live.isStreaming ? `nothing heard for ${duration(age)}` : 'reconnecting the stream'}`}</span>
      <span>${live.raft.value ? `as ${live.raft.value.nodeId} sees it` : ''}</span>
      <span>${group ? `${group.key} is at view ${number(group.view)}` : live.position === null ? '' : `log position ${number(Number(live.position))}`}</span>
      <span>${newest === null ? '' : `last change ${duration(live.now() - newest)} ago`}</span>`,
    part('freshness'),
  );
}

/**
 * @param {string} namespace the one that is shown; empty for all
 * @param {() => void} change asks for another token or namespace
 */
export function showSession(namespace, change) {
  const hasToken = token() !== null;
  render(
    html`<span>${namespace === '' ? 'All namespaces' : `Namespace ${namespace}`}</span>
      <button type="button" id="change-access" @click=${change}>${hasToken ? 'Change token or namespace' : 'Change namespace'}</button>
      ${hasToken ? html`<button type="button" id="sign-out" @click=${signOut}>Sign out</button>` : ''}`,
    part('session'),
  );
}
