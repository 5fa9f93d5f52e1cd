package io.groupmembership.client.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Skips a method of a bean unless this application leads. It is meant for {@code @Scheduled} methods.
 *
 * <p>A planned handover waits for the running call, but only for the rest of the lease, or for the agent's {@code
 * --stop-grace}. A longer call is not interrupted, and runs beside the next leader.
 * Around a handover, a run may be missed or repeated.
 *
 * <p>The method must return {@code void}, and must not be private, static or final. As with {@code @Transactional}, a
 * call from within the same bean is not checked.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface LeaderOnly {}
