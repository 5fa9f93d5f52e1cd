package io.groupmembership.crds;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;

/**
 * The shards of a group in numbers.
 *
 * @param moving how many of the owned shards are recalled
 * @param takers how many members can get shards
 * @param least the fewest shards that a taker has
 * @param most the most shards that a taker has
 * @param summary as in 255/256, for {@code kubectl get}
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record ShardsStatus(
        Integer count, Integer owned, Integer moving, Integer takers, Integer least, Integer most, String summary) {}
