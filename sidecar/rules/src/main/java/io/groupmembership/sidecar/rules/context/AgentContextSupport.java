package io.groupmembership.sidecar.rules.context;

import io.groupmembership.sidecar.rules.lease.LocalMember;
import io.groupmembership.sidecar.rules.output.AgentLog;
import io.groupmembership.sidecar.rules.settings.AgentSettings;
import io.groupmembership.sidecar.rules.timing.WakeupTimer;

/** The base class of the parts that need the {@link AgentContext}. It only makes its contents available as fields. */
public abstract class AgentContextSupport {

    protected final AgentContext context;
    protected final AgentSettings settings;
    protected final WakeupTimer timer;
    protected final AgentLog log;
    protected final LeaseProtocolFactory factory;
    protected final LocalMember member;

    protected AgentContextSupport(AgentContext context) {
        this.context = context;
        settings = context.settings();
        timer = context.timer();
        log = context.log();
        factory = context.factory();
        member = context.member();
    }
}
