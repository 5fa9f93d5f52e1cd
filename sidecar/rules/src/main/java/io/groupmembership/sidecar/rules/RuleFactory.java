package io.groupmembership.sidecar.rules;

import io.groupmembership.protocol.Machine;
import io.groupmembership.sidecar.rules.application.GracefulShutdown;
import io.groupmembership.sidecar.rules.context.AgentContext;
import io.groupmembership.sidecar.rules.context.LeaseProtocolFactory;
import io.groupmembership.sidecar.rules.health.StandbyCheck;
import io.groupmembership.sidecar.rules.lease.ApplicationLease;
import io.groupmembership.sidecar.rules.lease.LeaseRelease;
import io.groupmembership.sidecar.rules.membership.StreamSuspension;
import io.groupmembership.sidecar.rules.reader.JobLocks;
import io.groupmembership.sidecar.rules.reader.PodStopCommand;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Creates the parts of an agent that the simulator replaces to break one rule at a time. */
public class RuleFactory extends LeaseProtocolFactory {

    public RuleFactory(Machine machine, RandomGenerator random) {
        super(machine, random);
    }

    protected StreamSuspension streamSuspension() {
        return new StreamSuspension(random());
    }

    protected ApplicationLease lease() {
        return new ApplicationLease();
    }

    protected LeaseRelease leaseRelease(AgentContext context) {
        return new LeaseRelease(context.settings(), context.timer(), context.log(), random(), context.member());
    }

    protected JobLocks jobs(AgentContext context) {
        return new JobLocks(context);
    }

    protected PodStopCommand podStopCommand(AgentContext context) {
        return new PodStopCommand(context);
    }

    protected StandbyCheck standbyCheck(AgentContext context, BooleanSupplier hasRuns) {
        return new StandbyCheck(context, hasRuns);
    }

    protected GracefulShutdown shutdown(AgentContext context) {
        return new GracefulShutdown(context);
    }
}
