import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Removes the files whose paths match a regular expression from jars: {@code java RemoveEntries.java PATTERN JAR...} */
final class RemoveEntries {
    private RemoveEntries() {}

    public static void main(String[] arguments) throws IOException {
        Pattern unwanted = Pattern.compile("/" + arguments[0]);
        for (String jar : Arrays.copyOfRange(arguments, 1, arguments.length)) {
            try (FileSystem files = FileSystems.newFileSystem(Path.of(jar));
                    Stream<Path> entries = Files.walk(files.getPath("/"))) {
                for (Path entry : entries.toList()) {
                    if (unwanted.matcher(entry.toString()).matches()) {
                        Files.delete(entry);
                    }
                }
            }
        }
    }
}
