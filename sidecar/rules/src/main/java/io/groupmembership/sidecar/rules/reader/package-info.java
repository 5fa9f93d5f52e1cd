/** What the application's processes are told and promised about the lead, and whether they still run. */
@NullMarked
package io.groupmembership.sidecar.rules.reader;

import org.jspecify.annotations.NullMarked;
