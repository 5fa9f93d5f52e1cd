/** Shows everything about one member, and keeps that up to date. */

import { closeByUrl, closeDrawer } from './drawer.js';
import { memberFacts } from './facts.js';
import { html, render } from './lit-html/lit-html.js';

export class MemberDialog {
  /** @param {HTMLDialogElement} dialog */
  constructor(dialog) {
    this.dialog = dialog;
    closeByUrl(dialog);
  }

  /**
   * @param {string} wanted the key of a group, ":" and the id of a member; empty for none
   * @param {import('./cluster.js').Cluster} cluster
   * @param {(member: import('./cluster.js').Member, group: import('./cluster.js').Group) => string} stateOf
   */
  show(wanted, cluster, stateOf) {
    if (wanted === '' || cluster.version === 0) {
      this.dialog.close();
      return;
    }
    const key = wanted.split(':', 1)[0];
    const id = wanted.slice(key.length + 1);
    const group = cluster.groups.get(key);
    const member = [...(group?.members.values() ?? [])].find((one) => one.memberId === id);
    const isCut = group !== undefined && group.members.size < group.size;
    render(
      html`<div class="sheet">
        <div class="heading">
          <h2 id="member-title">A member of ${key}</h2>
          <button type="button" class="close" @click=${closeDrawer}>Close</button>
        </div>
        <div class="record" tabindex="0">
          ${group && member ? memberFacts(member, stateOf(member, group)) : html`<p>${id} is not ${isCut ? 'among the members that this page keeps' : 'a member now'}.</p>`}
        </div>
      </div>`,
      this.dialog,
    );
    if (!this.dialog.open) this.dialog.showModal();
  }
}
