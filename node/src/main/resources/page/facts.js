/** Lists everything about a member. */

import { html } from './lit-html/lit-html.js';

/** @param {[string, string][]} facts without a value are left out */
export function factList(facts) {
  return html`<dl>${facts.filter(([, value]) => value !== '').map(([name, value]) => html`<dt>${name}</dt><dd>${value}</dd>`)}</dl>`;
}

/**
 * @param {import('./cluster.js').Member} member
 * @param {string} state
 */
export function memberFacts(member, state) {
  const metadata = Object.entries(member.metadata);
  return html`<h3>${member.memberId}</h3>
    ${factList([
      ['State', state],
      ['Address', member.address],
      ['Monitor', member.monitor],
      ['Agent', member.hasAgent ? 'yes' : 'none'],
      ['Incarnation', String(member.incarnation)],
      ['Place in line', member.leadOrder === 0 ? 'none: it can’t lead' : String(member.leadOrder ?? '')],
    ])}
    ${metadata.length === 0
      ? ''
      : html`<table>
          <thead><tr><th scope="col">Metadata</th><th scope="col">Value</th></tr></thead>
          <tbody>${metadata.map(([key, value]) => html`<tr><td>${key}</td><td>${value}</td></tr>`)}</tbody>
        </table>`}`;
}
