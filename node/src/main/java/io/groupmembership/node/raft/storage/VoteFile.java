package io.groupmembership.node.raft.storage;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;

/**
 * The term and the vote in Ratis's {@code raft-meta}, a properties file without a checksum.
 *
 * @param votedFor a peer id, empty if it did not vote in that term
 */
record VoteFile(long term, String votedFor) {
    static final String NAME = "raft-meta";

    /**
     * Reads the file; empty if the term or the vote is missing. Ignores other properties, which a later Ratis may add.
     */
    static Optional<VoteFile> read(Path file) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
            String term = properties.getProperty("term");
            String votedFor = properties.getProperty("votedFor");
            if (term == null || votedFor == null || Long.parseLong(term) < 0) {
                return Optional.empty();
            }
            return Optional.of(new VoteFile(Long.parseLong(term), votedFor));
        } catch (IllegalArgumentException | java.nio.charset.CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Returns the content for a peer that has not voted in a term. */
    static byte[] withoutVote(long term) {
        return ("term=" + term + "\nvotedFor=\n").getBytes(StandardCharsets.US_ASCII);
    }
}
