package io.groupmembership.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Declares the tools that a test class needs besides a JDK, Maven and a shell. {@code gm test} offers to install them.
 * If one is missing, the class is skipped, or fails if {@code CI} is {@code true}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(ToolCondition.class)
public @interface Needs {
    /** Names from {@code tools.txt}. They must be literals, because {@code gm test} reads the source. */
    String[] value();
}
