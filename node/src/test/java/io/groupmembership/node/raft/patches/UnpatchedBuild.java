package io.groupmembership.node.raft.patches;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Builds the classes of a node that lacks one patch. It changes neither the sources nor the real build. */
final class UnpatchedBuild {
    private UnpatchedBuild() {}

    /** Returns a directory with the changed classes, to be put first on a class path. */
    static Path compile(Patch patch, Path directory) throws IOException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", classes.toString()));
        for (Map.Entry<String, String> source : patch.editedSources().entrySet()) {
            arguments.add(Files.writeString(directory.resolve(source.getKey() + ".java"), source.getValue())
                    .toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IOException("the edited source does not compile:\n" + errors.toString(StandardCharsets.UTF_8));
        }
        return classes;
    }

    /**
     * Returns a {@code gm.home} for tests that start processes. Its node is a copy with the changed classes, and the rest
     * are links into the repository.
     */
    static Path createHome(Path classes, Path directory) throws IOException {
        Path home = directory.resolve("home");
        Path node = home.resolve("node/target/quarkus-app");
        copy(Patch.HOME.resolve("node/target/quarkus-app"), node);
        Files.copy(Patch.HOME.resolve("node/jvm.args"), home.resolve("node/jvm.args"));
        for (String name : List.of("cli", "crds", "deploy", "gm", "operator", "sidecar", "tests")) {
            Files.createSymbolicLink(home.resolve(name), Patch.HOME.resolve(name));
        }
        try (Stream<Path> jars = Files.list(node.resolve("app"));
                FileSystem jar = FileSystems.newFileSystem(jars.findFirst().orElseThrow())) {
            copy(classes, jar.getPath("/"));
        }
        return home;
    }

    /** Leaves out the AOT cache, which has the original classes. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (!file.endsWith("app.aot")) {
                    Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }
}
