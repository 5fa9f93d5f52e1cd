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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides on access by a policy file, which is reloaded while the node runs.
 *
 * <p>If the file has a mistake, the last good policy stays in force, even after a restart. The mistake is logged, is
 * among the {@link #warnings}, and is written to {@value #MISTAKE_FILE} beside the last good policy until it is fixed, so that gm status can show it.
 */
public final class PolicyFileAuthority implements AccessAuthority {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyFileAuthority.class);
    static final String MISTAKE_FILE = "policy.mistake";
    private static final int MAX_KIB = 4 * 1024;

    private final Path file;
    private final Path lastGood;
    private volatile AccessPolicy policy;
    private String text;
    private String problem = "";
    private volatile Optional<String> reloadWarning = Optional.empty();
    private volatile List<String> contentWarnings = List.of();

    /**
     * Reads the file. If it has a mistake, the last good policy stays in force, as on a running node.
     *
     * @param lastGood where this node keeps the last good policy; it may be missing
     * @throws PolicyException if the file is missing, or if it has a mistake and there is no last good policy
     */
    public PolicyFileAuthority(Path file, Path lastGood) {
        this.file = file;
        this.lastGood = lastGood;
        try {
            text = content(file);
            policy = PolicyReader.read(text);
            saveLastGood(text);
            checkContent(text);
            reportMistake("");
        } catch (NoSuchFileException e) {
            throw new PolicyException("gm.policy-file " + file + " does not exist");
        } catch (IOException | PolicyException e) {
            problem = e.toString();
            try {
                text = content(lastGood);
                policy = PolicyReader.read(text);
            } catch (IOException | PolicyException _) {
                throw new PolicyException("gm.policy-file " + file + ": " + reason(e));
            }
            checkContent(text);
            LOG.warn("gm.policy-file {}: {}. The last good policy stays in force", file, reason(e));
            reportMistake(reason(e));
        }
    }

    @Override
    public synchronized void refresh() {
        try {
            String now = content(file);
            if (!now.equals(text)) {
                policy = PolicyReader.read(now);
                text = now;
                saveLastGood(now);
                LOG.info("reloaded gm.policy-file {}", file);
                checkContent(now);
            }
            if (!problem.isEmpty()) {
                problem = "";
                reportMistake("");
            }
        } catch (IOException | PolicyException e) {
            String now = e.toString();
            if (!now.equals(problem)) {
                reportMistake(reason(e));
                LOG.warn("gm.policy-file {}: {}. The previous policy stays in force", file, reason(e));
                problem = now;
            }
        }
    }

    private void checkContent(String valid) {
        contentWarnings = PolicyWarnings.of(valid);
        contentWarnings.forEach(LOG::warn);
    }

    @Override
    public List<String> warnings() {
        // after a failed reload, the other warnings would name the lines of an older file
        return reloadWarning.map(List::of).orElse(contentWarnings);
    }

    private static String reason(Exception e) {
        return e instanceof IOException unread ? UnreadableFile.reason(unread) : String.valueOf(e.getMessage());
    }

    private static String content(Path file) throws IOException {
        return SavedText.utf8(SmallFile.read(file, MAX_KIB));
    }

    /** @param mistake empty if the file is valid */
    private void reportMistake(String mistake) {
        reloadWarning = mistake.isEmpty()
                ? Optional.empty()
                : Optional.of("gm.policy-file " + file
                        + " can't be loaded, so the previous tokens and rules stay in force: " + mistake);
        Path mistakeFile = lastGood.resolveSibling(MISTAKE_FILE);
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

    private void saveLastGood(String good) {
        try {
            if (Files.exists(lastGood) && Files.readString(lastGood).equals(good)) {
                return;
            }
            DurableFile.replace(lastGood, good.getBytes(StandardCharsets.UTF_8), PrivateFile.OWNER_ONLY);
        } catch (IOException e) {
            LOG.warn("the policy can't be saved to {} for the next start: {}", lastGood, e.toString());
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
