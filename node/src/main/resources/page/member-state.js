/** What a member is doing, in the words of `gm members` and `kubectl describe`. */

/**
 * @param {import('./cluster.js').Member} member
 * @param {string | null} leader of its group
 * @param {boolean} [isUnavailable] whether the node knows that it can't do the leader's work
 * @param {boolean} [isSilent] whether it is missing heartbeats
 */
export function memberState(member, leader, isUnavailable, isSilent) {
  if (isSilent) return 'silent';
  const leads = member.memberId === leader;
  if (member.drained) return 'drained';
  if (member.fit === false) return 'not ready';
  // a standby that joined below format level 8 is not marked, but only a standby stays in line for the lead while it is not ready
  const isStandby = member.standby || (member.ready === false && (member.leadOrder ?? 0) > 0);
  if (isStandby && !leads) return 'standing by';
  if (member.ready === false) return 'not ready';
  if (leads && isUnavailable) return 'unavailable';
  return leads ? 'leading' : 'serving';
}

/** The states of members, with what the node knows beyond their views. */
export class MemberStates {
  /**
   * @param {Set<number>} silent incarnations that miss heartbeats
   * @param {Set<number | undefined>} unavailable incarnations of leaders that can't do their work
   * @param {boolean} isChecked whether the page knows who misses heartbeats
   */
  constructor(silent, unavailable, isChecked) {
    this.silent = silent;
    this.unavailable = unavailable;
    this.isChecked = isChecked;
    /** Equal keys mean equal states. */
    this.key = JSON.stringify([[...silent], [...unavailable], isChecked]);
  }

  /**
   * @param {import('./cluster.js').Member} member
   * @param {import('./cluster.js').Group} group
   */
  of(member, group) {
    const state = memberState(member, group.leader, this.unavailable.has(member.incarnation), this.silent.has(member.incarnation));
    return this.isChecked || !['serving', 'leading', 'standing by'].includes(state) ? state : 'unknown';
  }
}
