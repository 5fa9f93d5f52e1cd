package io.groupmembership.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A file that a page of the manual prints: its name in backticks and a colon, then a block of code. */
public final class DocsExampleFile {
    private DocsExampleFile() {}

    public static String read(Path page, String name) throws IOException {
        Matcher block = Pattern.compile(Pattern.quote("`" + name + "`:") + "\n```\\w*\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(page));
        if (!block.find()) {
            throw new IllegalArgumentException(page + " has no file " + name);
        }
        return block.group(1);
    }

    /** Returns the new file. */
    public static Path save(Path page, String name, Path directory) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, read(page, name));
    }
}
