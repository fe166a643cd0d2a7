package io.belay.system;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Opens pages in a headless browser that can reach only this machine. */
final class Chromium
{
    private Chromium()
    {
    }

    /** Returns the command that prints a page's DOM once its script has run. */
    static String[] command(final URI page, final Path directory) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of("chromium", "--headless", "--disable-gpu", "--disable-quic",
            "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync",
            "--host-resolver-rules=MAP * ~NOTFOUND , EXCLUDE 127.0.0.1", "--virtual-time-budget=2500", "--dump-dom",
            "--user-data-dir=" + Files.createTempDirectory(directory, "browser"), page.toString()));
        if ("root".equals(System.getProperty("user.name")))
        {
            command.add(1, "--no-sandbox");
        }

        return command.toArray(String[]::new);
    }
}
