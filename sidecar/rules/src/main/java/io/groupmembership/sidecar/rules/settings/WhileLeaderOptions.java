package io.groupmembership.sidecar.rules.settings;

import java.time.Duration;

/**
 * The options of {@code --while-leader}.
 *
 * @param stopTime the time between SIGTERM and SIGKILL, unless the group's policy leaves less
 * @param isStopTimeGiven whether the user has chosen it
 * @param orSkip whether to run once, and only if the member leads at once
 * @param hold the minimum time to keep the lead, counted from the command's start
 */
public record WhileLeaderOptions(Duration stopTime, boolean isStopTimeGiven, boolean orSkip, Duration hold) {}
