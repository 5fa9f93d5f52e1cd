package io.groupmembership.client.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;

/** Recognizes the methods that Spring calls during the start, when {@link LeaderOnly} can't work. */
final class StartupMethods {
    private static final Set<Class<?>> CALLBACKS =
            Set.of(ApplicationRunner.class, CommandLineRunner.class, SmartInitializingSingleton.class);
    private static final Set<Class<?>> EVENTS =
            Set.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class);

    private StartupMethods() {}

    /** What goes wrong with this method of a bean; empty if it is not called during the start. */
    static Optional<String> problem(Class<?> type, Method method, List<String> initMethods) {
        if (initMethods.contains(method.getName())
                || implementsMethodOf(InitializingBean.class, type, method)
                || AnnotatedElementUtils.isAnnotated(method, "jakarta.annotation.PostConstruct")) {
            return Optional.of("runs in every instance, because Spring calls it before the check exists");
        }
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        Class<?>[] events =
                listener == null || listener.classes().length == 0 ? method.getParameterTypes() : listener.classes();
        return Stream.of(events).anyMatch(EVENTS::contains)
                        || CALLBACKS.stream().anyMatch(callback -> implementsMethodOf(callback, type, method))
                ? Optional.of("is skipped during the start, because the application does not lead yet")
                : Optional.empty();
    }

    private static boolean implementsMethodOf(Class<?> callback, Class<?> type, Method method) {
        return callback.isAssignableFrom(type) && ClassUtils.hasMethod(callback, method);
    }
}
