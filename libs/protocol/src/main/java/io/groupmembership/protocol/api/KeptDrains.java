package io.groupmembership.protocol.api;

import java.util.List;

/**
 * The ids that join a group drained, until that is undone.
 *
 * @param memberIds the first 1,000, in alphabetical order
 */
public record KeptDrains(List<String> memberIds) {}
