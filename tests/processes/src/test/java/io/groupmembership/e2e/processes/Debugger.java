package io.groupmembership.e2e.processes;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import com.sun.jdi.request.BreakpointRequest;
import com.sun.jdi.request.EventRequest;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/** Holds single threads of a Java process at breakpoints, while its other threads go on. Closing it lets them go. */
final class Debugger implements AutoCloseable {
    /** What the process must be started with. */
    static final String OPTION = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0";

    private final VirtualMachine process;

    Debugger(long pid) throws IOException, IllegalConnectorArgumentsException {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(one -> one.name().equals("com.sun.jdi.ProcessAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        Objects.requireNonNull(arguments.get("pid")).setValue(String.valueOf(pid));
        Objects.requireNonNull(arguments.get("timeout")).setValue(String.valueOf(ProcessCluster.TIMEOUT.toMillis()));
        process = connector.attach(arguments);
    }

    /** Holds each thread that enters this method of a loaded class. */
    void holdAt(String className, String method) {
        BreakpointRequest breakpoint = process.eventRequestManager()
                .createBreakpointRequest(process.classesByName(className)
                        .getFirst()
                        .methodsByName(method)
                        .getFirst()
                        .location());
        breakpoint.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        breakpoint.enable();
    }

    @Override
    public void close() {
        try {
            process.dispose();
        } catch (VMDisconnectedException _) {
            // the process has ended
        }
    }
}
