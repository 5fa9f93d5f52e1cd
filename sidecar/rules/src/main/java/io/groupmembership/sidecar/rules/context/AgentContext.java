package io.groupmembership.sidecar.rules.context;

import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;

/** What most parts of one agent need. It leads to no other part, so a part must be given those that it calls. */
public record AgentContext(
        AgentSettings settings, WakeupTimer timer, AgentLog log, LeaseProtocolFactory factory, LocalMember member) {}
