package io.groupmembership.sidecar.rules;

/** What most parts of one agent need. It leads to no other part, so a part must be given those that it calls. */
public record AgentContext(
        AgentSettings settings, WakeupTimer timer, AgentLog log, ProtocolFactory factory, LocalMember member) {}
