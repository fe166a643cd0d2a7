package io.belay.cli.common;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Describes the terminal that standard output is connected to, and redraws it.
 *
 * @param isScreen whether the output is a terminal that supports clearing, that is, not a dumb one.
 * @param columns  the width in characters.
 * @param rows     the height in lines.
 */
public record Terminal(boolean isScreen, int columns, int rows)
{
    /** A file or a pipe, which has no size limit. */
    public static final Terminal NONE = new Terminal(false, Integer.MAX_VALUE, Integer.MAX_VALUE);

    private static final String HOME = "\033[H";
    private static final String CLEAR_LINE_END = "\033[K";
    private static final String CLEAR_BELOW = "\033[J";
    private static final String CLEAR = "\033[2J";
    private static final File CONTROLLING = new File("/dev/tty");
    private static final long STTY_TIMEOUT_MS = 500;
    private static final int COLUMNS = 80;
    private static final int ROWS = 24;

    /** Detects the terminal of this process's standard output. */
    public static Terminal ofStandardOutput()
    {
        return !isTerminal() || "dumb".equals(System.getenv("TERM")) ? NONE : measure();
    }

    /** Returns the width of the terminal, even of a dumb one. A file or a pipe has no limit. */
    public static int widthOfStandardOutput()
    {
        return (isTerminal() ? measure() : NONE).columns;
    }

    /** Gets the terminal's size from {@code stty}, because Java has no API for it. */
    private static Terminal measure()
    {
        final String[] size = stty().strip().split(" ", 2);
        try
        {
            final int rows = Integer.parseInt(size[0]);
            final int columns = Integer.parseInt(size[1]);

            return new Terminal(true, columns > 0 ? columns : COLUMNS, rows > 0 ? rows : ROWS);
        }
        catch (final NumberFormatException | ArrayIndexOutOfBoundsException ex)
        {
            return new Terminal(true, COLUMNS, ROWS);
        }
    }

    public void clear(final PrintWriter out)
    {
        out.print(isScreen ? CLEAR : "");
    }

    /** Draws one update of a continuously refreshed display. */
    public void draw(final PrintWriter out, final List<String> lines)
    {
        if (isScreen)
        {
            // Overwrite the previous update, because clearing the screen flickers.
            out.print(HOME);
            lines.forEach((line) -> out.print(line + CLEAR_LINE_END + "\r\n"));
            out.print(CLEAR_BELOW);
        }
        else
        {
            lines.forEach(out::println);
            out.println();
        }
    }

    private static boolean isTerminal()
    {
        try
        {
            final String target = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();

            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || "/dev/console".equals(target);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /** Returns the output of {@code stty size}, which is rows and columns, or an empty string on failure. */
    private static String stty()
    {
        try
        {
            final Process process = new ProcessBuilder("stty", "size")
                .redirectInput(CONTROLLING)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
            if (!process.waitFor(STTY_TIMEOUT_MS, TimeUnit.MILLISECONDS))
            {
                process.destroyForcibly();

                return "";
            }

            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
        catch (final IOException ex)
        {
            return ""; // A minimal system may not have stty.
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return "";
        }
    }
}
