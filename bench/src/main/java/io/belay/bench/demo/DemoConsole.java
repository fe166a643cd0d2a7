package io.belay.bench.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;

/**
 * The demo's console output: one line per step on standard output, and a progress bar on standard error if that is a terminal.
 */
final class DemoConsole
{
    private static final int BAR_WIDTH = 30;
    private static final String LINE_START = "\r\033[K";

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isQuiet;
    private final boolean isUnicode;
    private final boolean isColoured;
    private final boolean hasBar;
    private boolean isBarShown;
    private boolean isFinished;

    /**
     * Creates the console.
     *
     * @param out            the writer for the step lines.
     * @param err            the writer for the progress bar and notices.
     * @param environment    the environment variables, which determine the use of colour and Unicode.
     * @param isQuiet        whether to suppress the step lines because a program reads standard output.
     * @param isOutATerminal whether standard output is a terminal, which enables colours.
     * @param isErrATerminal whether standard error is a terminal, which enables the progress bar.
     */
    DemoConsole(
        final PrintWriter out,
        final PrintWriter err,
        final Map<String, String> environment,
        final boolean isQuiet,
        final boolean isOutATerminal,
        final boolean isErrATerminal)
    {
        this.out = out;
        this.err = err;
        this.isQuiet = isQuiet;
        final boolean isDumb = "dumb".equals(environment.get("TERM"));
        isUnicode = isUtf8(environment);
        isColoured = isOutATerminal && !isQuiet && !isDumb && environment.getOrDefault("NO_COLOR", "").isEmpty();
        hasBar = isErrATerminal && !isDumb && !environment.containsKey("CI");
    }

    /** Returns whether a file descriptor of this process is a terminal: 1 for standard output, 2 for standard error. */
    static boolean isTerminal(final int descriptor)
    {
        try
        {
            final String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();

            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || "/dev/console".equals(target);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private static boolean isUtf8(final Map<String, String> environment)
    {
        for (final String key : new String[]{"LC_ALL", "LC_CTYPE", "LANG"})
        {
            final String value = environment.getOrDefault(key, "");
            if (!value.isEmpty())
            {
                final String upper = value.toUpperCase(Locale.ROOT);

                return upper.contains("UTF-8") || upper.contains("UTF8");
            }
        }

        return false;
    }

    /** Prints a step without a pass or fail mark. */
    void step(final String subject, final String text)
    {
        line(String.format("%-10s %s", subject, text));
    }

    /** Prints a step with a pass or fail mark. */
    void result(final String subject, final boolean isGood, final String text)
    {
        line(resultText(subject, isGood, text));
    }

    /**
     * Prints the last line, on standard error in quiet mode. Later output is discarded, because the demo's threads continue for a
     * moment after Ctrl-C.
     */
    synchronized void finish(final Verdict verdict)
    {
        print(isQuiet ? err : out, resultText("verdict", verdict.isPassed(), verdict.text()));
        isFinished = true;
    }

    private String resultText(final String subject, final boolean isGood, final String text)
    {
        final String mark = isUnicode ? isGood ? "\u2713" : "\u2717" : isGood ? "ok" : "FAILED";

        return String.format("%-10s %s %s", subject, coloured(mark, isGood ? "32" : "31"), text);
    }

    private String coloured(final String text, final String colour)
    {
        return isColoured ? "\033[" + colour + "m" + text + "\033[0m" : text;
    }

    synchronized void line(final String text)
    {
        clearBar();
        if (!isQuiet)
        {
            print(out, text.stripTrailing());
        }
    }

    /** Prints a line on standard error, even in quiet mode. */
    synchronized void notice(final String text)
    {
        print(err, text);
    }

    private void print(final PrintWriter writer, final String text)
    {
        clearBar();
        if (!isFinished)
        {
            writer.println(text);
            writer.flush();
        }
    }

    /** Returns the symbol for microseconds, in ASCII if the locale is not UTF-8. */
    String micros()
    {
        return isUnicode ? "\u00b5s" : "us";
    }

    synchronized void progress(final String subject, final long done, final long total)
    {
        if (!hasBar || isFinished)
        {
            return;
        }

        final int filled = (int)(BAR_WIDTH * done / Math.max(1, total));
        err.print(LINE_START + String.format(
            Locale.ROOT,
            "%-10s [%s%s] %3d%%  %,d/%,d",
            subject,
            (isUnicode ? "\u2588" : "#").repeat(filled),
            (isUnicode ? "\u2591" : ".").repeat(BAR_WIDTH - filled),
            100 * done / Math.max(1, total),
            done,
            total));
        err.flush();
        isBarShown = true;
    }

    synchronized void clearBar()
    {
        if (isBarShown)
        {
            err.print(LINE_START);
            err.flush();
            isBarShown = false;
        }
    }
}
