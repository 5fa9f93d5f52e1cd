/** Creates and deletes Group objects, and computes and writes their status. */
@NullMarked
package io.groupmembership.operator.group.status;

import org.jspecify.annotations.NullMarked;
