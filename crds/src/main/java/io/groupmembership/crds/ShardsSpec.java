package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * How a group's work is divided.
 *
 * @param count the number of shards; 0 ends sharding
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ShardsSpec(Integer count) {}
