package io.groupmembership.cli.local;

/**
 * Options that are given once and apply to all later starts. They have their own file, because nodes of the first
 * release reject a cluster file with unknown fields.
 *
 * @param tls nodes use TLS only
 * @param policy callers may only do what the policy file allows
 * @param open callers need no certificate, although nodes use TLS
 */
public record SecurityOptions(boolean tls, boolean policy, boolean open) {
    static final SecurityOptions NONE = new SecurityOptions(false, false, false);
}
