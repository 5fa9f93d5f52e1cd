package io.groupmembership.cli.certs;

import io.groupmembership.cli.CliFailure;
import io.groupmembership.cli.ExitCode;
import io.groupmembership.protocol.files.DurableFile;
import io.groupmembership.protocol.files.PrivateFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** Writes certificates and keys, with their permissions from the start. */
final class PrivateFiles {
    private static final Set<PosixFilePermission> ALL_READ = PosixFilePermissions.fromString("rw-r--r--");
    private static final Set<PosixFilePermission> OWNER_ONLY_DIRECTORY = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** Creates the directory and its missing parents; leaves an existing one as it is. */
    static void makeDirectory(Path directory) throws IOException {
        Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY_DIRECTORY));
    }

    /** Writes nothing if others could read the file. */
    static void writeSecret(Path file, String text) throws IOException {
        refuseIgnoredPermissions(Files.exists(file) ? file.toRealPath() : file);
        DurableFile.replace(file, text.getBytes(StandardCharsets.US_ASCII), PrivateFile.OWNER_ONLY);
    }

    static void write(Path file, String text) throws IOException {
        DurableFile.replace(
                file, text.getBytes(StandardCharsets.US_ASCII), PosixFilePermissions.asFileAttribute(ALL_READ));
    }

    private static void refuseIgnoredPermissions(Path file) throws IOException {
        Path probe = DurableFile.createTemporary(file, PrivateFile.OWNER_ONLY);
        try {
            if (isOpenToOthers(Files.getPosixFilePermissions(probe))) {
                throw new CliFailure(
                        ExitCode.ERROR,
                        file.toAbsolutePath().getParent() + " is on a file system that ignores permissions: everybody"
                                + " could read " + file.getFileName() + ". Choose another directory");
            }
        } finally {
            Files.delete(probe);
        }
    }

    private static boolean isOpenToOthers(Set<PosixFilePermission> permissions) {
        return permissions.contains(PosixFilePermission.GROUP_READ)
                || permissions.contains(PosixFilePermission.OTHERS_READ);
    }
}
