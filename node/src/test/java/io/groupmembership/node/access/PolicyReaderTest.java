package io.groupmembership.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.groupmembership.node.access.AccessControl.AccessDecision;
import io.groupmembership.node.access.PolicyReader.PolicyException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyReaderTest {
    private static final String POLICY = """
            tokens:
              - {name: ci, sha256: "%s", groups: [deployers]}
            rules:
              - {groups: [deployers], verbs: [get, create], resources: [groups, members], namespaces: [shop]}
            """.formatted(AccessPolicy.sha256("secret"));

    @TempDir
    Path directory;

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
        PolicyFileAuthority policy = new PolicyFileAuthority(file, directory.resolve("last-good"));

        Path mistake = directory.resolve(PolicyFileAuthority.MISTAKE_FILE);
        assertThat(mistake).doesNotExist();

        Files.writeString(file, "tokens: [");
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
                "[shop]|[&prod production, *prod]|a YAML alias, which is read as the name 'prod'",
                "[shop]|['shop-*']|'shop-*', but patterns are not supported",
                "[shop]|[Shop]|the namespace 'Shop', which can't exist",
                "[shop]|['shop, bank']|the namespace 'shop, bank', which can't exist",
                "{groups: [deployers]|{users: ['ci-*']|'ci-*', but patterns are not supported"
            })
    void aNameThatDoesNotMeanWhatItSeemsToIsLoadedWithAWarning(String good, String doubtful, String words)
            throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY.replace(good, doubtful));
        PolicyFileAuthority policy = new PolicyFileAuthority(file, directory.resolve("last-good"));

        assertThat(policy.warnings()).singleElement().asString().startsWith("line 4 of gm.policy-file has " + words);

        Files.writeString(file, POLICY.replace("[shop]", "[shop, '', '*', 2024], users: ['*.example.org']"));
        policy.refresh();
        assertThat(policy.warnings()).isEmpty();
    }

    @Test
    void anAliasOfAListIsNamedAsSuch() {
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> PolicyReader.read("rules: [{users: &all ['*'], verbs: *all}]"))
                .withMessageStartingWith("rules[0].verbs (line 1) is a YAML alias");
    }

    @Test
    void aBrokenFileKeepsThePolicyThroughARestartToo() throws IOException {
        Path file = Files.writeString(directory.resolve("policy.yaml"), POLICY);
        Path lastGood = directory.resolve("last-good");
        new PolicyFileAuthority(file, lastGood);

        Files.writeString(file, POLICY, StandardCharsets.UTF_16);
        PolicyFileAuthority restarted = new PolicyFileAuthority(file, lastGood);
        assertThat(restarted.authenticate("secret").join()).isInstanceOf(Authentication.Known.class);
        assertThat(restarted.warnings()).singleElement().asString().contains("can't be loaded");

        Files.writeString(file, "rules: []");
        restarted.refresh();
        assertThat(restarted.authenticate("secret").join()).isInstanceOf(Authentication.Refused.class);

        Files.delete(file);
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> new PolicyFileAuthority(file, lastGood))
                .withMessage("gm.policy-file " + file + " does not exist");
    }

    @Test
    void aMistakeWithoutAPolicyBeforeIsNamedWithItsPlace() throws IOException {
        Path file = directory.resolve("policy.yaml");
        Path lastGood = directory.resolve("last-good");

        Files.writeString(file, POLICY, StandardCharsets.UTF_16LE);
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> new PolicyFileAuthority(file, lastGood))
                .withMessage("gm.policy-file " + file + ": it is not UTF-8: save it as UTF-8");

        Files.writeString(file, "tokens:\n- name: a\n  groups: []\n  sha256: abc\n");
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> new PolicyFileAuthority(file, lastGood))
                .withMessageStartingWith("gm.policy-file " + file + ": tokens[0].sha256 (line 4) must be ");

        Files.writeString(file, "tokens: []\nrules:\n- users: [a]\n  verbs: [get]\n");
        assertThatExceptionOfType(PolicyException.class)
                .isThrownBy(() -> new PolicyFileAuthority(file, lastGood))
                .withMessage("gm.policy-file " + file + ": rules[0].resources (line 3) is required");
    }

    @Test
    void anUpperCaseHashAndAByteOrderMarkAreAccepted() throws IOException {
        String hash = AccessPolicy.sha256("secret");
        Path file = Files.writeString(
                directory.resolve("policy.yaml"), "\uFEFF" + POLICY.replace(hash, hash.toUpperCase(Locale.ROOT)));

        PolicyFileAuthority policy = new PolicyFileAuthority(file, directory.resolve("last-good"));

        assertThat(policy.authenticate("secret").join()).isInstanceOf(Authentication.Known.class);
    }

    /** As {@code echo secret | sha256sum} has it. */
    @Test
    void aHashOfATokenAndALineEndIsNamed() throws IOException {
        String hash = AccessPolicy.sha256("secret");
        Path file = Files.writeString(
                directory.resolve("policy.yaml"), POLICY.replace(hash, AccessPolicy.sha256("secret\n")));
        PolicyFileAuthority policy = new PolicyFileAuthority(file, directory.resolve("last-good"));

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
