/** Every member, searched by name, group, address and metadata. */

import { html, render } from './lit-html/lit-html.js';
import { name } from './name.js';
import { navigate, route } from './route.js';
import { number } from './words.js';
import { WindowedList } from './windowed-list.js';

/**
 * @typedef {import('./cluster.js').Member & { group: string, state: string }} ShownMember
 * @typedef {import('./route.js').Route} Route
 */

/** @param {Record<string, string>} metadata */
function metadataText(metadata) {
  return Object.entries(metadata)
    .map(([key, value]) => `${key}=${value}`)
    .join('  ');
}

/**
 * A word with "=" must equal an entry of the metadata, as in the API's filter. Any other may be part of anything.
 * @param {Route} filter
 * @returns {(member: ShownMember) => boolean}
 */
function matcher({ search, node, state }) {
  const words = search.match(/\S+/g) ?? [];
  return (member) => {
    if (node !== '' && member.monitor !== node) return false;
    if (state !== '' && state !== member.state && state !== (member.hasAgent ? 'agent' : 'no agent')) return false;
    if (words.length === 0) return true;
    const entries = Object.entries(member.metadata).map(([key, value]) => `${key}=${value}`);
    const text = `${member.memberId} ${member.group} ${member.address} ${entries.join(' ')}`.toLowerCase();
    // a value may have spaces
    return entries.includes(search.trim()) || words.every((word) => (word.includes('=') ? entries.includes(word) : text.includes(word.toLowerCase())));
  };
}

export class MembersPanel {
  /** The shown members, rebuilt only if something has changed. */
  #shown = '';
  /** @type {string | null} */
  #unknown = '';

  /** @param {HTMLElement} element */
  constructor(element) {
    this.note = /** @type {HTMLElement} */ (element.querySelector('.note'));
    this.text = /** @type {HTMLInputElement} */ (element.querySelector('#filter-text'));
    this.node = /** @type {HTMLSelectElement} */ (element.querySelector('#filter-node'));
    this.state = /** @type {HTMLSelectElement} */ (element.querySelector('#filter-state'));
    const form = /** @type {HTMLFormElement} */ (element.querySelector('form'));
    form.addEventListener('input', (event) => {
      // Back undoes a whole search, and not each letter
      const replaces = event.target === this.text && route().search !== '';
      navigate({ search: this.text.value, node: this.node.value, state: this.state.value }, { replaces });
    });
    form.addEventListener('submit', (event) => event.preventDefault());
    /** @type {WindowedList<ShownMember>} */
    this.list = new WindowedList(/** @type {HTMLElement} */ (element.querySelector('.list')), {
      row: (member) =>
        html`<span class="name">${name(member.memberId)}</span
          ><span class="group">${name(member.group)}</span
          ><span class="monitor">${member.monitor}</span
          ><span class="state" data-alarming=${['silent', 'unavailable'].includes(member.state)}>${member.state}</span
          ><span class="address">${member.address}${member.hasAgent ? '' : ', no agent'}</span
          ><span class="metadata">${metadataText(member.metadata)}</span>`,
      key: (member) => member.incarnation,
      empty: () => this.#unknown ?? (this.text.value || this.node.value || this.state.value ? 'No member matches.' : 'No members.'),
      choose: (member) => navigate({ member: `${member.group}:${member.memberId}` }),
    });
  }

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {import('./member-state.js').MemberStates} states
   * @param {Route} filter
   * @param {string[]} doubts what may be wrong about the list
   * @param {string | null} unknown why the members are not known, if they are not
   */
  show(cluster, states, filter, doubts, unknown) {
    this.#unknown = unknown;
    const wanted = JSON.stringify([cluster.version, states.key, filter, doubts, unknown]);
    if (wanted === this.#shown) return;
    this.#shown = wanted;
    if (this.text.value !== filter.search) this.text.value = filter.search;
    this.state.value = filter.state;
    const matches = matcher(filter);
    /** @type {ShownMember[]} */
    const members = [];
    let looked = 0;
    let all = 0;
    for (const of of cluster.groups.values()) {
      if (filter.group !== '' && of.key !== filter.group) continue;
      all += of.size;
      for (const member of of.members.values()) {
        looked++;
        const shown = { ...member, group: of.key, state: states.of(member, of) };
        if (matches(shown)) members.push(shown);
      }
    }
    this.list.show(members);
    const counted = members.length === all ? number(all) : `${number(members.length)} of ${number(all)}`;
    const cut = looked < all ? [`only ${number(looked)} are listed and searched`] : [];
    render(html`${unknown !== null ? '' : [counted, ...cut, ...doubts].join('; ')}`, this.note);
  }

  /**
   * @param {string[]} nodeIds
   * @param {string} chosen
   */
  offerNodes(nodeIds, chosen) {
    const wanted = [...new Set([...nodeIds, chosen])].filter((id) => id !== '');
    const offered = [...this.node.options].slice(1).map((option) => option.value);
    if (offered.join() !== wanted.join()) this.node.replaceChildren(new Option('All nodes', ''), ...wanted.map((id) => new Option(id, id)));
    this.node.value = chosen;
  }
}
