package io.groupmembership.e2e.processes;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.groupmembership.cli.local.NodeLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a node gets in a pod with the operator's defaults. It is read from the shipped files, so it follows them. */
public final class DefaultPod {
    private static final Path CLUSTERS =
            BuildHome.PATH.resolve("crds/src/main/resources/io/groupmembership/crds/groupmembershipclusters.yaml");

    private DefaultPod() {}

    static int memoryMegabytes() throws IOException {
        return megabytes("/resources/default/limits/memory");
    }

    public static int volumeMegabytes() throws IOException {
        return megabytes("/storage/default/size");
    }

    /** @param pointer below the properties of a cluster's spec */
    private static int megabytes(String pointer) throws IOException {
        String text = new YAMLMapper()
                .readTree(CLUSTERS.toFile())
                .requiredAt("/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties" + pointer)
                .asText();
        Matcher quantity = Pattern.compile("(\\d+)(Mi|Gi)").matcher(text);
        if (!quantity.matches()) {
            throw new IllegalStateException(pointer + " in " + CLUSTERS + " is not in Mi or Gi: " + text);
        }
        return Integer.parseInt(quantity.group(1)) * (quantity.group(2).equals("Gi") ? 1024 : 1);
    }

    /**
     * Today's node with the JVM arguments of its image, as {@code deploy/images/build} puts them together. The JVM
     * sizes itself for the pod's memory limit, and {@link NodeMemoryUsage} checks that it stays below. A cgroup would
     * also count the node's files, because the volumes of a rig are in memory.
     */
    public static NodeLaunch launch() throws IOException {
        return launch(BuildHome.PATH);
    }

    /** The same for the node of the build below this root. */
    static NodeLaunch launch(Path home) throws IOException {
        List<String> arguments = new ArrayList<>(operatorArguments(home));
        arguments.addAll(arguments(BuildHome.PATH.resolve("node/jvm.args")));
        arguments.removeIf(argument -> argument.startsWith("-Xmx"));
        arguments.addAll(arguments(BuildHome.PATH.resolve("deploy/images/node.args")));
        arguments.add("-XX:MaxRAM=" + memoryMegabytes() + "m");
        // the image's directory does not exist here
        arguments.add("-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"));
        arguments.add(NodeMemoryUsage.LOG_TRANSFERS);
        NodeLaunch built = NodeLaunch.ofHome(home);
        return new NodeLaunch(built.java(), built.nodeJar(), Optional.empty(), built.aotCache(), arguments);
    }

    /** The JVM arguments that the operator of a build gives to a node with the default request. Earlier ones had none. */
    static List<String> operatorArguments(Path home) throws IOException {
        Path file = home.resolve("operator/src/main/resources/node-below-one-core.args");
        return Files.exists(file) ? arguments(file) : List.of();
    }

    private static List<String> arguments(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
