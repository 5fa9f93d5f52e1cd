package io.groupmembership.cli.certs;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writes files atomically, with their permissions from the start. */
final class PrivateFiles {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> ALL_READ = PosixFilePermissions.fromString("rw-r--r--");
    private static final Set<PosixFilePermission> OWNER_ONLY_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** Creates the directory and its missing parents; leaves an existing one as it is. */
    static void makeDirectory(Path directory) throws IOException {
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY_DIRECTORY));
    }

    static void writeSecret(Path file, String text) throws IOException {
        write(file, text, OWNER_ONLY);
    }

    static void write(Path file, String text) throws IOException {
        write(file, text, ALL_READ);
    }

    private static void write(Path name, String text, Set<PosixFilePermission> permissions) throws IOException {
        // keep a symbolic link, and replace the file it points to
        Path file = Files.exists(name) ? name.toRealPath() : name;
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(draft);
        Files.createFile(draft, PosixFilePermissions.asFileAttribute(permissions));
        if (permissions.equals(OWNER_ONLY) && isOpenToOthers(Files.getPosixFilePermissions(draft))) {
            Files.delete(draft);
            throw new CliFailure(
                    ExitCode.ERROR,
                    file.toAbsolutePath().getParent() + " is on a file system that ignores permissions: everybody could"
                            + " read " + file.getFileName() + ". Choose another directory");
        }
        Files.writeString(draft, text, StandardCharsets.US_ASCII);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    private static boolean isOpenToOthers(Set<PosixFilePermission> permissions) {
        return permissions.contains(PosixFilePermission.GROUP_READ)
                || permissions.contains(PosixFilePermission.OTHERS_READ);
    }
}
