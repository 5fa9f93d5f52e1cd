package io.groupmembership.protocol;

import java.util.Objects;

/** The release that this program belongs to. */
public final class Release {
    /** The version, such as 0.7.0. */
    public static final String VERSION =
            Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), "unpackaged");

    private Release() {}
}
