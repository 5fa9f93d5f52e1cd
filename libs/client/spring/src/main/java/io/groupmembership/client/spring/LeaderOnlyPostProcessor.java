package io.groupmembership.client.spring;

import io.groupmembership.protocol.client.Lease;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Puts a proxy around each bean with {@link LeaderOnly} methods, and refuses methods that a proxy can't guard. */
final class LeaderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor {
    private static final long serialVersionUID = 1L;
    private static final Log LOG = LogFactory.getLog(LeaderOnly.class);

    private final ObjectProvider<Leadership> leadership;
    private final ConfigurableListableBeanFactory beans;
    private final Set<Method> reported = ConcurrentHashMap.newKeySet();

    LeaderOnlyPostProcessor(ObjectProvider<Leadership> leadership, ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.leadership = leadership;
        advisor = new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(null, LeaderOnly.class, true), (MethodInterceptor) this::invoke);
        setProxyTargetClass(true);
        // outside @Transactional, so that a handover waits for the commit
        setBeforeExistingAdvisors(true);
        // @Async and @Scheduled come last, so their threads pass through the check
        setOrder(LOWEST_PRECEDENCE - 1);
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (isEligible(type)) {
            ReflectionUtils.doWithMethods(
                    type,
                    method -> check(type, method, initMethods(name)),
                    method -> AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class));
        }
        return bean;
    }

    private List<String> initMethods(String name) {
        String[] names = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition definition
                ? definition.getInitMethodNames()
                : null;
        return names == null ? List.of() : List.of(names);
    }

    private static void check(Class<?> type, Method method, List<String> initMethods) {
        int modifiers = method.getModifiers();
        String subject = "the @LeaderOnly method " + ClassUtils.getQualifiedMethodName(method);
        if (method.getReturnType() != void.class) {
            throw new IllegalStateException(subject + " must return void");
        }
        if (Modifier.isPrivate(modifiers) || Modifier.isStatic(modifiers) || Modifier.isFinal(modifiers)) {
            throw new IllegalStateException(subject + " must not be private, static or final");
        }
        boolean samePackage = method.getDeclaringClass().getPackageName().equals(type.getPackageName());
        if (!samePackage && !Modifier.isPublic(modifiers) && !Modifier.isProtected(modifiers)) {
            throw new IllegalStateException(subject + " must be public or protected: its bean is in another package");
        }
        StartupMethods.problem(type, method, initMethods)
                .ifPresent(problem ->
                        LOG.error(subject + " " + problem + ". Use an @EventListener for Leadership.Gained instead"));
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Optional<Leadership> lead = Optional.ofNullable(leadership.getIfAvailable());
        if (lead.isEmpty() && reported.add(call.getMethod())) {
            LOG.warn("the @LeaderOnly method " + ClassUtils.getQualifiedMethodName(call.getMethod())
                    + " never runs: start gm join with --listen, or set groupmembership.agent,"
                    + " and don't disable the library or its leadership");
        }
        Optional<Lease> lease = lead.flatMap(Leadership::lease);
        if (lease.isPresent()) {
            lease.get().runIfLeader(token -> call.proceed());
        }
        return null;
    }
}
