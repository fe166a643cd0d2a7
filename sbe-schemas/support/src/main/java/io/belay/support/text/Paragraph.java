package io.belay.support.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Wraps text at 80 columns. A longer word, such as a path, is not broken. */
public final class Paragraph
{
    public static final int COLUMNS = 80;
    private static final String CONTINUATION = "  ";

    private Paragraph()
    {
    }

    public static void print(final PrintWriter out, final String lead, final String text)
    {
        out.println(of(lead, text));
    }

    /**
     * Wraps a line that is too long, and indents the continuation. Unlike {@link #of}, it preserves runs of spaces, which align
     * table cells and separate values, and it prefers to break at such a run.
     */
    public static List<String> fold(final String line, final int columns)
    {
        final List<String> lines = new ArrayList<>();
        String rest = line;
        for (int end = breakOf(rest, columns); end > 0; end = breakOf(rest, columns))
        {
            lines.add(rest.substring(0, end).stripTrailing());
            rest = CONTINUATION + rest.substring(end).strip();
        }

        lines.add(rest);

        return lines;
    }

    /** Returns the index at which to break the line, or -1 if it fits or cannot be broken. */
    private static int breakOf(final String line, final int columns)
    {
        if (line.length() <= columns)
        {
            return -1;
        }

        final int start = line.length() - line.stripLeading().length();
        final int gap = line.lastIndexOf("  ", columns);
        if (gap > Math.max(start, columns / 2))
        {
            return gap;
        }

        final int blank = line.lastIndexOf(' ', columns);

        return blank > start ? blank : line.indexOf(' ', start);
    }

    /** Returns the lead followed by the wrapped text. Continuation lines are indented by the length of the lead. */
    public static String of(final String lead, final String text)
    {
        final StringBuilder lines = new StringBuilder(lead);
        int column = lead.length();
        for (final String word : TerminalText.of(text).strip().split("\\s+", -1))
        {
            if (column > lead.length())
            {
                final boolean fits = column + 1 + word.length() <= COLUMNS;
                lines.append(fits ? " " : System.lineSeparator() + " ".repeat(lead.length()));
                column = fits ? column + 1 : lead.length();
            }

            lines.append(word);
            column += word.length();
        }

        return lines.toString();
    }
}
