/** Assembles the page: changes are drawn once per frame, and ages once a second. */

import { AccessDialog, rememberNamespaces } from './access-dialog.js';
import { whyUnknown } from './api.js';
import { ChangesPanel } from './changes-panel.js';
import { Cluster, groupKey } from './cluster.js';
import { EvidenceDialog } from './evidence-dialog.js';
import { GroupsPanel } from './groups-panel.js';
import { showFreshness, showSession, showVerdict } from './header.js';
import { LeadersPanel } from './leaders-panel.js';
import { Live } from './live.js';
import { MemberDialog } from './member-dialog.js';
import { MemberStates } from './member-state.js';
import { MembersPanel } from './members-panel.js';
import { showProblems } from './problems.js';
import { navigate, route } from './route.js';
import { SilentPanel } from './silent-panel.js';
import { takeTokenFromUrl } from './token.js';
import { verdict } from './verdict.js';
import { number } from './words.js';

/** The shortest time between frames: nobody can read more than ten a second. */
const FRAME_MILLIS = 100;
/** After a slow frame the page pauses for this multiple of its time, to stay responsive. */
const PAUSES = 5;
const CONNECTING = 'Connecting…';

/** @param {string} id */
const part = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
/** @param {string} id */
const dialog = (id) => /** @type {HTMLDialogElement} */ (part(id));

takeTokenFromUrl();

const { namespace } = route();
const cluster = new Cluster();
const live = new Live(cluster, namespace, draw);
const evidence = new EvidenceDialog(dialog('evidence'));
const member = new MemberDialog(dialog('member'));
const access = new AccessDialog(dialog('access'));
const changes = new ChangesPanel(part('changes'), (change) => navigate({ change: `${change.groupKey}@${change.view}`, member: '' }));
const groups = new GroupsPanel(part('groups'), (group) => navigate({ group: group ?? '' }));
const silent = new SilentPanel(part('silent'));
const leaders = new LeadersPanel(part('leaders'), dialog('terms'), draw);
const members = new MembersPanel(part('members'));

let isScheduled = false;
let frameMillis = 0;

function draw() {
  if (isScheduled) return;
  isScheduled = true;
  setTimeout(() => requestAnimationFrame(drawNow), Math.max(FRAME_MILLIS, PAUSES * frameMillis));
}

function drawNow() {
  isScheduled = false;
  const begun = performance.now();
  if (live.refusal === null) drawPanels();
  else onRefused(live.refusal);
  frameMillis = performance.now() - begun;
}

/** @param {import('./api.js').Refused} refusal */
function onRefused(refusal) {
  if (cluster.version > 0) {
    // this drops what the viewer may no longer see
    location.reload();
  } else if (refusal.namespaces.length > 0) {
    rememberNamespaces(refusal.namespaces);
    navigate({ namespace: refusal.namespaces[0] }, { replaces: true });
  } else {
    showVerdict({ state: 'unknown', answer: 'Not connected', why: '', nodes: [] }, '');
    part('panels').hidden = true;
    access.open(refusal);
  }
}

function drawPanels() {
  const now = Date.now();
  const clusterNow = live.now();
  const wanted = route();
  const chosen = wanted.group || null;
  const answer = verdict(live, now, namespace === '' ? 'All namespaces' : `Namespace ${namespace}`);
  const unknown = cluster.version > 0 ? null : live.streamProblem ? whyUnknown(live.streamProblem) : CONNECTING;
  const missing = live.silentNow();
  const unchecked = whyUnchecked(answer);
  const { problems, total } = (live.problems.problem ? null : live.problems.value) ?? { problems: [], total: 0 };
  const unavailable = problems.filter((one) => one.work === 'lead' && one.severity === 'critical').map((one) => one.incarnation);
  const states = new MemberStates(missing.incarnations, new Set(unavailable), unchecked === null);
  const cut = total > problems.length ? `These are the first ${number(problems.length)} of ${number(total)} problems.` : null;
  const gap = live.problems.problem && answer.state !== 'bad' ? `Problems of groups are not shown. ${whyUnknown(live.problems.problem)}` : cut;
  showVerdict(answer, live.raft.value?.clusterName ?? '');
  showProblems(part('problems'), problems.filter((one) => chosen === null || groupKey(one) === chosen), gap, clusterNow);
  showFreshness(live, cluster.groups.get(wanted.group), now);
  changes.show(cluster, chosen, clusterNow, unknown);
  groups.show(cluster, missing.byGroup, live.shards, chosen, clusterNow, unknown);
  leaders.show(groups.list.items.filter((group) => chosen === null || group.key === chosen), clusterNow, unknown);
  silent.show(missing, chosen, unchecked);
  members.offerNodes(answer.nodes.map((node) => node.nodeId), wanted.node);
  members.show(cluster, states, wanted, live.hasOldMonitors ? ['monitors are changing'] : [], unknown);
  evidence.show(wanted.change, wanted.member);
  member.show(wanted.change === '' ? wanted.member : '', cluster, (one, group) => states.of(one, group));
}

/**
 * @param {import('./verdict.js').Verdict} answer
 * @returns {string | null} why the page does not know who misses heartbeats, if it does not
 */
function whyUnchecked(answer) {
  if (live.silent.problem) return whyUnknown(live.silent.problem);
  if (live.silent.value === null) return CONNECTING;
  return live.silent.value.hasLeader && answer.state !== 'bad' ? null : 'Unknown: without a majority no node checks its members.';
}

addEventListener('popstate', () => {
  if (takeTokenFromUrl() || route().namespace !== namespace) location.reload();
  else draw();
});
showSession(namespace, () => access.open(null));
drawPanels();
void live.start();
setInterval(draw, 1000);
