package io.groupmembership.node;

import io.quarkus.bootstrap.logging.InitialConfigurator;
import io.quarkus.runtime.StartupEvent;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.logging.Handler;
import org.jboss.logmanager.formatters.JsonFormatter;
import org.jboss.logmanager.handlers.ConsoleHandler;

/** Writes the log as JSON, one object per line, if {@code gm.log-json} is set. */
@ApplicationScoped
class JsonLog {
    /** This priority runs before any part of the node starts and logs. */
    private static final int FIRST = 1;

    void onStart(@Observes @Priority(FIRST) StartupEvent event, NodeSettings settings) {
        if (settings.logJson()) {
            useJsonFormatter(InitialConfigurator.DELAYED_HANDLER.getHandlers());
        }
    }

    static void useJsonFormatter(Handler... handlers) {
        for (Handler handler : handlers) {
            if (handler instanceof ConsoleHandler) {
                handler.setFormatter(new JsonFormatter());
            }
        }
    }
}
