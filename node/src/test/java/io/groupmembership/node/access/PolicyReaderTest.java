package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyReaderTest {
    private static final String POLICY = """
            tokens:
              - {name: ci, sha256: "%s", groups: [deployers]}
            rules:
              - {groups: [deployers], verbs: [get, create], resources: [groups, members], namespaces: [shop]}
            """.formatted(AccessPolicy.sha256("secret"));

    @TempDir
    Path directory;

    /** What happens between two reads of a changed file. */
    private Runnable meanwhile = () -> {};

    private PolicyFileAuthority open(Path file) {
        return new PolicyFileAuthority(file, directory.resolve("last-good"), () -> meanwhile.run());
    }

    private static boolean knows(PolicyFileAuthority policy, String token) {
        return policy.authenticate(token).join() instanceof Authentication.Known;
    }

    @Test
    void aRuleAllowsWhatItNamesAndNothingElse() {
        AccessPolicy policy = PolicyReader.read(POLICY);
        Caller ci = policy.callerOf("secret").orElseThrow();

        assertThat(allows(policy, ci, "create", "members", "shop")).isTrue();
        assertThat(allows(policy, ci, "delete", "members", "shop")).isFalse();
        assertThat(allows(policy, ci, "create", "keys", "shop")).isFalse();
        assertThat(allows(policy, ci, "create", "members", "bank")).isFalse();
        assertThat(allows(policy, ci, "get", "groups", "")).isFalse();
        assertThat(policy.callerOf("Secret")).isEmpty();
    }

    @Test
    void aWildcardRuleDoesNotMatchAnonymousCallers() {
        AccessPolicy policy = PolicyReader.read(
                "rules: [{users: ['*'], groups: ['*'], verbs: ['*'], resources: ['*'], namespaces: ['*']}]");

        assertThat(allows(policy, Caller.ANONYMOUS, "get", "groups", "shop")).isFalse();
        assertThat(allows(policy, user("a"), "delete", "keys", "")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tokens: [{name: a, sha256: abc}]|tokens[0].sha256",
                "tokens: [{sha256: abc}]|tokens[0].name",
                "tokens: [{name: a, token: abc}]|tokens[0].token",
                "tokens: {a: b}|tokens",
                "rules: [{users: [a], resources: [keys], namespaces: ['*']}]|rules[0].verbs",
                "rules: [{users: [a], verbs: [read], resources: [keys], namespaces: ['*']}]|rules[0].verbs",
                "rules: [{users: [a], verbs: [get], resources: [key], namespaces: ['*']}]|rules[0].resources",
                "rules: [{verbs: [get], resources: [keys], namespaces: ['*']}]|rules[0].users",
                "rules: [{users: [a], verbs: [get], resources: [keys]}]|rules[0].namespaces",
                "rulez: []|rulez"
            })
    void eachMistakeInAPolicyIsReported(String text, String field) {
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> PolicyReader.read(text))
                .withMessageStartingWith(field);
    }

    @Test
    void aBrokenFileKeepsThePolicyAndAGoodOneReplacesIt() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        PolicyFileAuthority policy = open(file);

        Path mistake = directory.resolve(PolicyFileAuthority.MISTAKE_FILE);
        assertThat(mistake).doesNotExist();

        Files.writeString(file, "]\n" + POLICY);
        policy.refresh();
        assertThat(policy.authenticate("secret").join()).isInstanceOf(Authentication.Known.class);
        assertThat(mistake).hasContent("the file is not valid YAML at line 1");
        assertThat(policy.warnings())
                .singleElement()
                .asString()
                .endsWith("in force: the file is not valid YAML at line 1");

        Files.writeString(file, "rules: []");
        policy.refresh();
        assertThat(policy.warnings()).isEmpty();
        assertThat(mistake).doesNotExist();
        assertThat(policy.authenticate("secret").join()).isInstanceOf(Authentication.Refused.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "[shop]|['shop-*']|'shop-*', but patterns are not supported",
                "[shop]|[Shop]|the namespace 'Shop', which can't exist",
                "[shop]|['shop, bank']|the namespace 'shop, bank', which can't exist",
                "{groups: [deployers]|{users: ['ci-*']|'ci-*', but patterns are not supported"
            })
    void aNameThatDoesNotMeanWhatItSeemsToIsLoadedWithAWarning(String good, String doubtful, String words)
            throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY.replace(good, doubtful));
        PolicyFileAuthority policy = open(file);

        assertThat(policy.warnings()).singleElement().asString().startsWith("line 4 of gm.policy-file has " + words);

        Files.writeString(file, POLICY.replace("[shop]", "[shop, '', '*', 2024], users: ['*.example.org']"));
        policy.refresh();
        assertThat(policy.warnings()).isEmpty();
    }

    @Test
    void aliasesAndMergeKeysMeanWhatTheySay() {
        AccessPolicy policy = PolicyReader.read("""
                rules:
                  - &read {users: [a], verbs: &get [get], resources: [keys], namespaces: [&prod prod-copy]}
                  - {users: [b], verbs: *get, resources: [keys], namespaces: [*prod]}
                  - {<<: *read, users: [c]}
                """);

        for (String name : List.of("a", "b", "c")) {
            assertThat(allows(policy, user(name), "get", "keys", "prod-copy")).isTrue();
            assertThat(allows(policy, user(name), "get", "keys", "prod")).isFalse();
        }
    }

    @Test
    void aliasesAreResolvedWithinABound() {
        String rule =
                "- &r {verbs: [get], resources: [keys], namespaces: [a], users: [" + "u, ".repeat(2_000) + "u]}\n";
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> PolicyReader.read("rules:\n" + rule + "- *r\n".repeat(2_000)))
                .withMessageContaining("limit of 2,000,000");
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> PolicyReader.read("rules: [&r {<<: *r}]"))
                .withMessageContaining("nested too deeply");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "tokens:\n", "# all is commented out\n", "---\n", "{}"})
    void anEmptyPolicyIsValidAndGrantsNothing(String empty) throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        PolicyFileAuthority policy = open(file);

        Files.writeString(file, empty);
        policy.refresh();

        assertThat(knows(policy, "secret")).isFalse();
        assertThat(policy.warnings()).isEmpty();
        assertThat(knows(open(file), "secret")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "  # - {name: old, sha256: %s}\n"})
    void aBrokenFileRevokesOnlyTheTokensThatItNoLongerHas(String remains) throws IOException {
        String line = "  - {name: old, sha256: \"" + AccessPolicy.sha256("old") + "\"}\n";
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY.replace("rules:", line + "rules:"));
        PolicyFileAuthority running = open(file);
        assertThat(knows(running, "old")).isTrue();

        Files.writeString(file, POLICY.replace("rules:", remains.replace("%s", AccessPolicy.sha256("old")) + "rulez:"));
        running.refresh();

        for (PolicyFileAuthority policy : List.of(running, open(file))) {
            assertThat(knows(policy, "old")).isFalse();
            Authentication.Known ci =
                    (Authentication.Known) policy.authenticate("secret").join();
            assertThat(policy.decide(ci.caller(), new ResourceAttributes("get", "groups", "shop", ""))
                            .join())
                    .isInstanceOf(AccessDecision.Allow.class);
        }
    }

    @Test
    void aRevocationByABrokenFileOutlastsARestartWithAnUnreadableOne() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        PolicyFileAuthority policy = open(file);

        Files.writeString(file, "rules: [{users: [\"DOM\\UDEADBEEF\"]}]");
        policy.refresh();
        assertThat(knows(policy, "secret")).isFalse();

        Files.delete(file);
        Files.createDirectory(file);
        assertThat(knows(open(file), "secret")).isFalse();

        Files.delete(file);
        assertThat(knows(open(Files.writeString(file, POLICY)), "secret")).isTrue();
    }

    @Test
    void aMissingFileRevokesAllTokensButAnUnreadableOneDoesNot() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        PolicyFileAuthority policy = open(file);

        Files.delete(file);
        Files.createDirectory(file);
        policy.refresh();
        assertThat(knows(policy, "secret")).isTrue();

        Files.delete(file);
        policy.refresh();
        assertThat(knows(policy, "secret")).isFalse();

        Files.writeString(file, POLICY);
        policy.refresh();
        assertThat(knows(policy, "secret")).isTrue();
        assertThat(policy.warnings()).isEmpty();
    }

    @Test
    void aHalfWrittenFileLocksNobodyOut() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        PolicyFileAuthority policy = open(file);
        meanwhile = () -> assertThatCode(() -> Files.writeString(file, POLICY)).doesNotThrowAnyException();

        Files.writeString(file, "");
        policy.refresh();
        assertThat(knows(policy, "secret")).isTrue();

        Files.writeString(file, "");
        assertThat(knows(open(file), "secret")).isTrue();
    }

    @Test
    void aBrokenFileKeepsThePolicyThroughARestartToo() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        open(file);

        Files.writeString(file, POLICY, StandardCharsets.UTF_16);
        PolicyFileAuthority restarted = open(file);
        assertThat(restarted.authenticate("secret").join()).isInstanceOf(Authentication.Known.class);
        assertThat(restarted.warnings()).singleElement().asString().contains("can't be loaded");

        Files.writeString(file, "rules: []");
        restarted.refresh();
        assertThat(restarted.authenticate("secret").join()).isInstanceOf(Authentication.Refused.class);

        Files.delete(file);
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> open(file))
                .withMessage("gm.policy-file " + file + " does not exist");
    }

    @Test
    void aMistakeWithoutAPolicyBeforeIsNamedWithItsPlace() throws IOException {
        Path file = directory.resolve("policy.yaml");

        Files.writeString(file, POLICY, StandardCharsets.UTF_16LE);
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> open(file))
                .withMessage("gm.policy-file " + file + ": it is not UTF-8: save it as UTF-8");

        Files.writeString(file, "tokens:\n- name: a\n  groups: []\n  sha256: abc\n");
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> open(file))
                .withMessageStartingWith("gm.policy-file " + file + ": tokens[0].sha256 (line 4) must be ");

        Files.writeString(file, "tokens: []\nrules:\n- users: [a]\n  verbs: [get]\n");
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> open(file))
                .withMessage("gm.policy-file " + file + ": rules[0].resources (line 3) is required");
    }

    @Test
    void anUpperCaseHashAndAByteOrderMarkAreAccepted() throws IOException {
        String hash = AccessPolicy.sha256("secret");
        Path file = Files.writeString(
                directory.resolve("policy.yaml"), "\uFEFF" + POLICY.replace(hash, hash.toUpperCase(Locale.ROOT)));

        PolicyFileAuthority policy = open(file);

        assertThat(policy.authenticate("secret").join()).isInstanceOf(Authentication.Known.class);
    }

    /** As {@code echo secret | sha256sum} has it. */
    @Test
    void aHashOfATokenAndALineEndIsNamed() throws IOException {
        String hash = AccessPolicy.sha256("secret");
        Path file = Files.writeString(
                directory.resolve("policy.yaml"), POLICY.replace(hash, AccessPolicy.sha256("secret\n")));
        PolicyFileAuthority policy = open(file);

        assertThat(policy.authenticate("secret").join())
                .isInstanceOfSatisfying(
                        Authentication.Refused.class,
                        refused -> assertThat(refused.toString()).contains("with a line end"));
        assertThat(policy.authenticate("other").join())
                .isInstanceOfSatisfying(
                        Authentication.Refused.class,
                        refused -> assertThat(refused.toString()).doesNotContain("line end"));
    }

    @Test
    void onlyACertificateMakesAnAdministrator() {
        ResourceAttributes wanted = new ResourceAttributes("delete", "keys", "shop", "a");
        Caller byToken = new Caller(Caller.CredentialType.TOKEN, "a", "", Set.of(Caller.ADMINS), Optional.empty());
        Caller byCertificate =
                new Caller(Caller.CredentialType.CERTIFICATE, "a", "", Set.of(Caller.ADMINS), Optional.empty());

        assertThat(BuiltInRights.decide(byToken, wanted)).isEmpty();
        assertThat(BuiltInRights.decide(byCertificate, wanted)).containsInstanceOf(AccessDecision.Allow.class);
    }

    @Test
    void aMetricsCollectorCanReadNothingElse() {
        Caller collector =
                new Caller(Caller.CredentialType.CERTIFICATE, "p", "", Set.of(Caller.METRICS), Optional.empty());

        assertThat(BuiltInRights.decide(collector, new ResourceAttributes("get", "metrics", "", "")))
                .containsInstanceOf(AccessDecision.Allow.class);
        assertThat(Operations.resources())
                .filteredOn(resource -> BuiltInRights.decide(collector, new ResourceAttributes("get", resource, "", ""))
                        .isPresent())
                .containsExactly("metrics");
    }

    @Test
    void aSubjectIsReadAsKubernetesReadsIt() {
        assertThat(CertificateAuthenticator.caller("CN=ops,O=one,O=two"))
                .isEqualTo(new Authentication.Known(new Caller(
                        Caller.CredentialType.CERTIFICATE, "ops", "", Set.of("one", "two"), Optional.empty())));
        assertThat(CertificateAuthenticator.caller("CN=ops,O=one+O=two"))
                .isEqualTo(CertificateAuthenticator.caller("CN=ops,O=one,O=two"));
        assertThat(CertificateAuthenticator.caller("CN=a+CN=b")).isInstanceOf(Authentication.Refused.class);
        assertThat(CertificateAuthenticator.caller("O=one")).isInstanceOf(Authentication.Refused.class);
        assertThat(CertificateAuthenticator.caller("CN=a,CN=b")).isInstanceOf(Authentication.Refused.class);
        assertThat(CertificateAuthenticator.caller("CN=a+O=groupmembership.io:admins"))
                .isInstanceOf(Authentication.Refused.class);
        assertThat(CertificateAuthenticator.caller("CN=a\\,O\\=x"))
                .isEqualTo(new Authentication.Known(
                        new Caller(Caller.CredentialType.CERTIFICATE, "a,O=x", "", Set.of(), Optional.empty())));
    }

    private static Caller user(String name) {
        return new Caller(Caller.CredentialType.TOKEN, name, "", Set.of(), Optional.empty());
    }

    private static boolean allows(AccessPolicy policy, Caller caller, String verb, String resource, String namespace) {
        return policy.decide(caller, new ResourceAttributes(verb, resource, namespace, ""))
                instanceof AccessDecision.Allow;
    }
}
