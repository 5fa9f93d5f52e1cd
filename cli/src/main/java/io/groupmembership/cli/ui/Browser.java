package io.groupmembership.cli.ui;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Opens pages in the browser of this machine, if it has a screen. */
final class Browser {
    private Browser() {}

    /** Returns at once, and tells whether a browser was started. */
    static boolean open(String url, Map<String, String> environment) {
        Optional<String> command = command(System.getProperty("os.name", ""), environment);
        if (command.isEmpty()) {
            return false;
        }
        ProcessBuilder browser = new ProcessBuilder(List.of(command.get(), url))
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        try {
            browser.start();
            return true;
        } catch (IOException e) {
            // the user still has the printed URL
            return false;
        }
    }

    /**
     * Returns the command that opens a browser. It is empty if there is no screen, for example over SSH: a text browser
     * would take over the terminal.
     */
    static Optional<String> command(String system, Map<String, String> environment) {
        Optional<String> chosen =
                Optional.ofNullable(environment.get("BROWSER")).filter(name -> !name.isBlank());
        if (chosen.isPresent()) {
            return chosen;
        }
        if (system.toLowerCase(Locale.ROOT).startsWith("mac")) {
            return Optional.of("open");
        }
        return environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY")
                ? Optional.of("xdg-open")
                : Optional.empty();
    }
}
