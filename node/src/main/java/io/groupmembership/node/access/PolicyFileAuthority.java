package io.groupmembership.node.access;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PodSource.PodIdentity;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import io.groupmembership.protocol.SavedText;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateFile;
import io.groupmembership.protocol.tls.SmallFile;
import io.groupmembership.protocol.tls.UnreadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on access by a policy file, which is reloaded while the node runs.
 *
 * <p>If the file has a mistake or is missing, the last good policy stays in force, but only with the tokens that the
 * file still has. The mistake is logged, is among the {@link #warnings}, and is written to {@value #MISTAKE_FILE} beside
 * the last good policy until it is fixed, so that gm status can show it.
 */
public final class PolicyFileAuthority implements AccessAuthority {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyFileAuthority.class);
    static final String MISTAKE_FILE = "policy.mistake";
    /** Has the hashes that a broken file still had, in case the file can't be read at the next start. */
    private static final String REMAINING_FILE = "policy.remaining";

    private static final int MAX_KIB = 4 * 1024;

    /** An editor may empty a file before it writes it, so a change counts only if it is still there after this time. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(1);

    private static final Pattern COMMENT = Pattern.compile("(?m)(?<!\\S)#.*");
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");

    private final Path file;
    private final Path lastGoodFile;
    private final Runnable settle;

    private AccessPolicy lastGood;
    private volatile AccessPolicy policy;

    /** What the file had when it last took effect; empty if it was missing. */
    private Optional<ByteBuffer> applied;

    /** Whether the file must take effect even if it has not changed since. */
    private boolean mustApply;

    private String mistake = "";
    private volatile Optional<String> reloadWarning = Optional.empty();

    /**
     * Reads the file. If it has a mistake, the last good policy stays in force, as on a running node.
     *
     * @param lastGoodFile where this node keeps the last good policy; it may be missing
     * @throws PolicyException if the file is missing, or if it has a mistake and there is no last good policy
     */
    public PolicyFileAuthority(Path file, Path lastGoodFile) {
        this(file, lastGoodFile, PolicyFileAuthority::sleep);
    }

    /** @param settle waits between two reads of a changed file */
    PolicyFileAuthority(Path file, Path lastGoodFile, Runnable settle) {
        this.file = file;
        this.lastGoodFile = lastGoodFile;
        this.settle = settle;
        if (Files.notExists(file)) {
            throw new PolicyException("gm.policy-file " + file + " does not exist");
        }
        try {
            applied = content(lastGoodFile);
            lastGood = parse(applied);
        } catch (IOException | PolicyException _) {
            try {
                applied = content(file);
                lastGood = parse(applied);
            } catch (IOException | PolicyException e) {
                throw new PolicyException("gm.policy-file " + file + ": " + reason(e));
            }
            saveLastGood();
        }
        Optional<ByteBuffer> remaining = remainingTokens();
        policy = remaining.map(hashes -> lastGood.retaining(hashesIn(hashes))).orElse(lastGood);
        mustApply = remaining.isPresent();
        policy.warnings().forEach(LOG::warn);
        reportMistake("");
        refresh();
    }

    @Override
    public synchronized void refresh() {
        try {
            Optional<ByteBuffer> now = content(file);
            if (mustApply || !now.equals(applied)) {
                settle.run();
                if (now.equals(content(file))) {
                    apply(now);
                }
            }
        } catch (IOException e) {
            mustApply = true;
            reportMistake(reason(e));
        }
    }

    private void apply(Optional<ByteBuffer> content) {
        applied = content;
        mustApply = false;
        try {
            lastGood = parse(content);
            policy = lastGood;
            saveLastGood();
            LOG.info("reloaded gm.policy-file {}", file);
            policy.warnings().forEach(LOG::warn);
            reportMistake("");
        } catch (IOException | PolicyException e) {
            Set<String> hashes = content.map(PolicyFileAuthority::hashesIn).orElse(Set.of());
            policy = lastGood.retaining(hashes);
            save(
                    lastGoodFile.resolveSibling(REMAINING_FILE),
                    String.join(" ", hashes).getBytes(StandardCharsets.US_ASCII));
            reportMistake(reason(e));
        }
    }

    /** Finds what looks like a hash outside comments, in a file of any syntax and any encoding that extends ASCII. */
    private static Set<String> hashesIn(ByteBuffer content) {
        // UTF-16 has a NUL beside each of these characters
        String text = StandardCharsets.ISO_8859_1
                .decode(content.duplicate())
                .toString()
                .replace("\0", "");
        return HASH.matcher(COMMENT.matcher(text).replaceAll("").toLowerCase(Locale.ROOT))
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }

    private static void sleep() {
        try {
            Thread.sleep(SETTLING_TIME);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public List<String> warnings() {
        // after a failed reload, the other warnings would name the lines of an older file
        return reloadWarning.map(List::of).orElse(policy.warnings());
    }

    private static String reason(Exception e) {
        return e instanceof IOException unread ? UnreadableFile.reason(unread) : String.valueOf(e.getMessage());
    }

    /** Returns the file's bytes; empty if it is missing. */
    private static Optional<ByteBuffer> content(Path file) throws IOException {
        try {
            return Optional.of(ByteBuffer.wrap(SmallFile.read(file, MAX_KIB)));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static AccessPolicy parse(Optional<ByteBuffer> content) throws IOException {
        return PolicyReader.read(SavedText.utf8(content.orElseThrow(() -> new PolicyException("it does not exist"))
                .array()));
    }

    /** @param now empty if the file is valid */
    private void reportMistake(String now) {
        reloadWarning = now.isEmpty()
                ? Optional.empty()
                : Optional.of("gm.policy-file " + file
                        + " can't be loaded, so the previous rules, and the tokens that it still has, stay in force: "
                        + now);
        if (!now.equals(mistake)) {
            reloadWarning.ifPresent(LOG::warn);
        }
        mistake = now;
        Path mistakeFile = lastGoodFile.resolveSibling(MISTAKE_FILE);
        try {
            if (mistake.isEmpty()) {
                Files.deleteIfExists(mistakeFile);
            } else {
                Files.writeString(mistakeFile, mistake);
            }
        } catch (IOException e) {
            LOG.warn("{} can't be written: {}", mistakeFile, e.toString());
        }
    }

    private Optional<ByteBuffer> remainingTokens() {
        try {
            return content(lastGoodFile.resolveSibling(REMAINING_FILE));
        } catch (IOException _) {
            return Optional.of(ByteBuffer.allocate(0));
        }
    }

    private void saveLastGood() {
        if (save(lastGoodFile, applied.orElseThrow().array())) {
            // a file that stays only revokes too much, until the policy is read
            boolean _ = lastGoodFile.resolveSibling(REMAINING_FILE).toFile().delete();
        }
    }

    private static boolean save(Path target, byte[] content) {
        try {
            DurableFile.replace(target, content, PrivateFile.OWNER_ONLY);
            return true;
        } catch (IOException e) {
            LOG.warn("the policy can't be saved to {} for the next start: {}", target, e.toString());
            return false;
        }
    }

    @Override
    public CompletableFuture<Authentication> authenticate(String token) {
        return CompletableFuture.completedFuture(policy.callerOf(token)
                .<Authentication>map(Authentication.Known::new)
                .orElseGet(() -> new Authentication.Refused(
                        policy.callerOf(token + "\n").isPresent()
                                ? "the policy has the SHA-256 of this token with a line end: hash it without one, as in"
                                        + " printf %s"
                                : "the token is not in the policy")));
    }

    @Override
    public CompletableFuture<AccessDecision> decide(Caller caller, ResourceAttributes wanted) {
        return CompletableFuture.completedFuture(policy.decide(caller, wanted));
    }

    @Override
    public List<String> suggestNamespaces(Caller caller, ResourceAttributes wanted) {
        return policy.namespacesWith(caller, wanted);
    }

    /** A policy file says nothing about pods. */
    @Override
    public CompletableFuture<AccessDecision> decideOnNamespace(String namespace) {
        return CompletableFuture.completedFuture(new AccessDecision.Deny("the policy has no pods"));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnFirstData(String namespace) {
        return CompletableFuture.completedFuture(new AccessDecision.Allow("the rules name their namespaces"));
    }

    @Override
    public CompletableFuture<AccessDecision> decideOnLabel(PodIdentity pod, String group) {
        return decideOnNamespace(pod.namespace());
    }
}
