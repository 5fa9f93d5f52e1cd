package io.groupmembership.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * {@code gm test} accepts a test of this class that fails once and then passes. Never use this for a class that checks
 * what must not happen: one failure there is the finding.
 */
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.TYPE)
public @interface SecondTry {
    /** What can fail although the product works. */
    String value();
}
