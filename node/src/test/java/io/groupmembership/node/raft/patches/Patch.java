package io.groupmembership.node.raft.patches;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An entry of {@code ratis-patches.txt}, which describes the format.
 *
 * @param edits the changes of the source that turn the patch off
 * @param failure a text in the failure of the test without the patch
 */
record Patch(String name, List<Edit> edits, TestMethod test, String failure) {
    /** The repository. The working directory is the module {@code node}. */
    static final Path HOME = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern EDIT = Pattern.compile("in (\\w+)\\n- (.+)\\n((?:\\+ .+\\n)*)");
    private static final Pattern ENTRY = Pattern.compile("\\[(?<name>[a-z-]+)]\\n(?<edits>(?:" + EDIT.pattern()
            + ")+)test (?<class>\\w+)#(?<method>\\w+)\\nfails (?<failure>.+)\\n?");

    record Edit(String className, String text, String replacement) {}

    record TestMethod(String className, String method) {
        boolean startsProcesses() {
            return className.endsWith("IT");
        }

        Path module() {
            return HOME.resolve(startsProcesses() ? "tests/processes" : "node");
        }

        Path source() throws IOException {
            return findSource(className, module().resolve("src/test/java"));
        }

        String qualifiedName() throws IOException {
            return module().resolve("src/test/java")
                    .relativize(source())
                    .toString()
                    .replace(".java", "#" + method)
                    .replace('/', '.');
        }

        @Override
        public String toString() {
            return className + "#" + method;
        }
    }

    static List<Patch> readAll() throws IOException {
        String table = Files.readString(HOME.resolve("node/src/test/resources/ratis-patches.txt"));
        return Stream.of(table.replaceAll("(?m)^#.*\\n", "").strip().split("\\n\\n+"))
                .map(Patch::parse)
                .toList();
    }

    static Patch parse(String text) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches()) {
            throw new IllegalArgumentException("this entry of ratis-patches.txt is malformed:\n" + text);
        }
        List<Edit> edits = EDIT.matcher(entry.group("edits"))
                .results()
                .map(edit -> new Edit(
                        edit.group(1),
                        edit.group(2),
                        edit.group(3).replaceAll("(?m)^\\+ ", "").strip()))
                .toList();
        return new Patch(
                entry.group("name"),
                edits,
                new TestMethod(entry.group("class"), entry.group("method")),
                entry.group("failure"));
    }

    /** Returns the source of each class that the edits change, by its name. */
    Map<String, String> editedSources() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (Edit edit : edits) {
            Path file = findSource(
                    edit.className, HOME.resolve("node/src/main/java"), HOME.resolve("node/membership/src/main/java"));
            String source = sources.getOrDefault(edit.className, Files.readString(file));
            if (!source.contains(edit.text) || source.indexOf(edit.text) != source.lastIndexOf(edit.text)) {
                throw new IOException("update [" + name + "] in ratis-patches.txt: " + edit.className
                        + " must contain this text exactly once: " + edit.text);
            }
            sources.put(edit.className, source.replace(edit.text, edit.replacement));
        }
        return sources;
    }

    private static Path findSource(String className, Path... roots) throws IOException {
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                Optional<Path> found =
                        files.filter(file -> file.endsWith(className + ".java")).findFirst();
                if (found.isPresent()) {
                    return found.get();
                }
            }
        }
        throw new IOException("ratis-patches.txt names the class " + className + ", which does not exist");
    }
}
