package io.groupmembership.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
    private static final String TEXT = "name: a\r\ncity: Zürich\r\n";

    @Test
    void utf8IsReadWithAndWithoutAByteOrderMark() throws IOException {
        assertThat(SavedText.utf8(TEXT.getBytes(StandardCharsets.UTF_8))).isEqualTo(TEXT);
        assertThat(SavedText.utf8(("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(TEXT);
        assertThat(SavedText.utf8(new byte[0])).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-32", "windows-1252"})
    void anotherEncodingIsRefused(String encoding) {
        byte[] saved = TEXT.getBytes(Charset.forName(encoding));
        assertThatIOException()
                .isThrownBy(() -> SavedText.utf8(saved))
                .withMessage("it is not UTF-8: save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"abc", "abc\n", "\uFEFFabc\r\n", "\n  abc \n\n"})
    void aTokenIsReadHoweverItWasSaved(String text) throws IOException {
        assertThat(SavedText.token(text.getBytes(StandardCharsets.UTF_8))).isEqualTo("abc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", "secret word", "secret\nword", "sécret"})
    void anInvalidTokenIsRejectedAndNotShown(String text) {
        assertThatIOException()
                .isThrownBy(() -> SavedText.token(text.getBytes(StandardCharsets.UTF_8)))
                .withMessage("must have one line of printable ASCII");
        assertThatIOException()
                .isThrownBy(() -> SavedText.token("abc".getBytes(StandardCharsets.UTF_16)))
                .withMessageContaining("not UTF-8");
    }
}
