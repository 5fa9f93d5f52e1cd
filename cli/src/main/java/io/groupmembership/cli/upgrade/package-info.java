/** The last step of an upgrade. */
@NullMarked
package io.groupmembership.cli.upgrade;

import org.jspecify.annotations.NullMarked;
