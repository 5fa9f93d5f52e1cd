package io.groupmembership.protocol.tls;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads files that are small unless they are the wrong ones. */
public final class SmallFile {
    /**
     * The size limit of a token file. It is more than the largest token that Kubernetes or an identity provider issues.
     */
    public static final int MOST_TOKEN_KIB = 16;

    private static final int MAX_PEM_KIB = 1024;

    private SmallFile() {}

    /** Reads certificates or a key. Only their ASCII matters, so comments may have any encoding that extends it. */
    public static String readPem(Path file) throws IOException {
        return new String(read(file, MAX_PEM_KIB), StandardCharsets.ISO_8859_1);
    }

    /**
     * @throws IOException if the file has more than {@code mostKib} KiB; devices and pipes have no length to ask for
     */
    public static byte[] read(Path file, int mostKib) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, mostKib);
        }
    }

    /** @throws IOException if there are more than {@code mostKib} KiB */
    public static byte[] read(InputStream in, int mostKib) throws IOException {
        byte[] bytes = in.readNBytes(mostKib * 1024 + 1);
        if (bytes.length > mostKib * 1024) {
            throw new IOException("is larger than " + mostKib + " KiB");
        }
        return bytes;
    }
}
