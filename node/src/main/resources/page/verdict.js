/** Can the cluster make changes? A pure function of the node's latest answers. */

import { hasStatus, Refused } from './api.js';
import { count, duration, sentence } from './words.js';

/** The leader commits an entry about every second, even without requests. */
const STALLED_MILLIS = 6000;
const UNHEARD_MILLIS = 8000;
/** A busy node can miss one poll. */
const SILENT_POLLS = 2;

/**
 * @typedef {{ nodeId: string, isSilent: boolean, isInDoubt: boolean, role: string, members: number | null, address: string | null,
 *   isSelf: boolean }} NodeState
 * @typedef {{ state: 'unknown' | 'good' | 'weak' | 'bad', answer: string, why: string, nodes: NodeState[] }} Verdict weak
 *   means that the cluster works, but may not after one more failure
 */

/** @param {string} peerId the name of a node, a dot, and the UUID of its volume */
function nodeId(peerId) {
  return peerId.replace(/\.[^.]*$/, '');
}

/**
 * @param {import('./live.js').Live} live
 * @returns {NodeState[]}
 */
function nodeStates(live) {
  const raft = live.raft.value;
  if (!raft) return [];
  const known = new Map(live.nodes.value?.nodes.map((node) => [node.nodeId, node]));
  const silent = new Set(raft.silentPeers.map(nodeId));
  return raft.peers
    .map((peer) => nodeId(peer.peerId))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((id) => {
      const node = known.get(id);
      // without a leader nobody declares nodes down
      const isSuspected = silent.has(id) || (raft.leader && node !== undefined && !node.live);
      // during an election, Raft also suspects nodes that run; so a node's direct answer decides, if the page may see it
      const unanswered = id === raft.nodeId ? 0 : (live.unanswered.get(id) ?? (isSuspected ? 1 : 0));
      const isSilent = Boolean(isSuspected) && unanswered >= SILENT_POLLS;
      return {
        nodeId: id,
        isSilent,
        isInDoubt: !isSilent && unanswered > 0,
        role: id === raft.leader ? 'leader' : '',
        members: node?.members ?? null,
        address: node?.address ?? null,
        isSelf: id === raft.nodeId,
      };
    });
}

/**
 * @param {import('./live.js').Live} live
 * @param {number} now by this machine's clock
 * @param {string} title for a viewer who may not see the nodes
 * @returns {Verdict}
 */
export function verdict(live, now, title) {
  const nodes = nodeStates(live);
  const raft = live.raft.value;
  const problem = live.raft.problem;
  if (hasStatus(problem, 403) && now - live.heardAt <= UNHEARD_MILLIS) {
    return { state: 'unknown', answer: title, why: 'To see whether the cluster is working, you need the right to get raft.', nodes };
  }
  if (problem && (now - live.heardAt > UNHEARD_MILLIS || !(problem instanceof Refused))) {
    const since = live.heardAt > 0 ? ` for ${duration(now - live.heardAt)}` : '';
    const others = nodes.some((node) => !node.isSelf) ? ' Open the page of another node.' : '';
    const unknown = nodes.map((node) => ({ ...node, isSilent: node.isSelf, isInDoubt: !node.isSelf, members: null }));
    return { state: 'bad', answer: `${raft?.nodeId ?? 'The node'} does not answer`, why: `It has sent nothing${since}.${others}`, nodes: unknown };
  }
  if (problem instanceof Refused) return { state: 'unknown', answer: 'Unknown', why: `The node says: ${problem.message}.`, nodes: [] };
  if (!raft) return { state: 'unknown', answer: 'Connecting…', why: '', nodes };

  if (raft.stall && raft.stall.part !== 'majority') {
    const others = nodes.length > 1 ? ' What it shows may be out of date: open the page of another node.' : '';
    const why = `For ${duration(raft.stall.millis)}, ${raft.stall.reason}.${others}`;
    return { state: 'bad', answer: `${raft.nodeId} makes no progress`, why, nodes };
  }

  const silent = nodes.filter((node) => node.isSilent);
  const majority = Math.floor(nodes.length / 2) + 1;
  const answering = nodes.length - silent.length;
  const absent = `No answer from ${sentence(silent.map((node) => node.nodeId))}`;
  const doubted = nodes.filter((node) => node.isInDoubt).map((node) => node.nodeId);
  const isLeaderGone = !raft.leader || doubted.includes(raft.leader) || silent.some((node) => node.nodeId === raft.leader);
  if (isLeaderGone && answering >= majority && live.stalledMillis <= STALLED_MILLIS) {
    const answer = raft.leader ? 'Waiting for the leader' : 'Electing a leader';
    return { state: 'weak', answer, why: silent.length > 0 ? `${absent}.` : 'That usually takes a few seconds.', nodes };
  }
  if (!raft.leader || answering < majority || live.stalledMillis > STALLED_MILLIS) {
    const reason = silent.length > 0 ? absent : raft.leader ? `Nothing was committed for ${duration(live.stalledMillis)}` : 'No node leads';
    return {
      state: 'bad',
      answer: 'The cluster can’t make changes',
      why: `${reason}. Nobody joins or is removed, and members are fenced, until ${majority} of ${count(nodes.length, 'node')} answer.`,
      nodes,
    };
  }
  if (silent.length > 0) {
    const spare = answering - majority;
    return {
      state: 'weak',
      answer: 'The cluster is working',
      why: `${absent}. ${spare === 0 ? 'If one more fails, the cluster can’t make changes.' : `${count(spare, 'more node')} may fail.`}`,
      nodes,
    };
  }
  if (doubted.length > 0) return { state: 'weak', answer: 'The cluster is working', why: `${raft.leader} leads. Checking ${sentence(doubted)}.`, nodes };
  return { state: 'good', answer: 'The cluster is working', why: `${raft.leader} leads, and ${nodes.length === 1 ? 'is the only node' : `all ${nodes.length} nodes answer`}.`, nodes };
}
