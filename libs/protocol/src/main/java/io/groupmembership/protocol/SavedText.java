package io.groupmembership.protocol;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Text from a file that was saved with an editor or a shell: UTF-8, with or without a byte order mark. The exception
 * for any other encoding says what to do; the caller adds the file's name.
 */
public final class SavedText {
    private SavedText() {}

    /** @throws IOException if it is not valid UTF-8, or has a NUL, which no text has */
    public static String utf8(byte[] bytes) throws IOException {
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            if (text.indexOf('\0') >= 0) {
                throw new CharacterCodingException();
            }
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw new IOException("it is not UTF-8: save it as UTF-8", e);
        }
    }

    /**
     * A bearer token: one word of printable ASCII, with any whitespace around it.
     *
     * @throws IOException if it is anything else; the message shows no part of it
     */
    public static String token(byte[] bytes) throws IOException {
        String word = utf8(bytes).strip();
        if (word.isEmpty() || word.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            throw new IOException("must have one line of printable ASCII");
        }
        return word;
    }
}
