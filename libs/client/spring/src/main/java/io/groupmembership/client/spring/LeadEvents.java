package io.groupmembership.client.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;

/**
 * Calls every listener of an event on this thread, and throws afterwards if one has failed. The application's own
 * multicaster won't do: by default it stops at the first exception, and it may be set to hide exceptions or to return
 * before the listeners. Each of these would let the leader's work go on after a handover.
 */
final class LeadEvents {
    private LeadEvents() {}

    static void publish(ApplicationContext source, Object payload) {
        // the lease's thread may have inherited a timer's class loader, which does not see into the application's jar
        Thread.currentThread().setContextClassLoader(source.getClassLoader());
        List<Throwable> failures = new ArrayList<>();
        for (ApplicationContext context = source; context != null; context = context.getParent()) {
            if (context instanceof AbstractApplicationContext abstractContext) {
                multicaster(abstractContext, failures).multicastEvent(new PayloadApplicationEvent<>(source, payload));
            } else {
                context.publishEvent(payload);
                break;
            }
        }
        if (!failures.isEmpty()) {
            IllegalStateException failed = new IllegalStateException("can't handle " + payload, failures.get(0));
            failures.stream().skip(1).forEach(failed::addSuppressed);
            throw failed;
        }
    }

    /** Finds the listeners as {@code AbstractApplicationContext.registerListeners} does. */
    private static SimpleApplicationEventMulticaster multicaster(
            AbstractApplicationContext context, List<Throwable> failures) {
        SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster(context.getBeanFactory());
        multicaster.setErrorHandler(failures::add);
        List.copyOf(context.getApplicationListeners()).forEach(multicaster::addApplicationListener);
        for (String name : context.getBeanNamesForType(ApplicationListener.class, true, false)) {
            multicaster.addApplicationListenerBean(name);
        }
        return multicaster;
    }
}
