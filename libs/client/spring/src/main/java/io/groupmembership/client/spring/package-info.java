/** Spring Boot: each group is a service of Spring Cloud, and the lead comes as events. */
@NullMarked
package io.groupmembership.client.spring;

import org.jspecify.annotations.NullMarked;
