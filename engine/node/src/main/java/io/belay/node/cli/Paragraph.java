package io.belay.node.cli;

import java.io.PrintWriter;

import io.belay.journal.tools.base.TerminalText;

/** Text for people in lines of 80 columns. A longer word, such as a path, stays whole. */
final class Paragraph
{
    static final int COLUMNS = 80;

    private Paragraph()
    {
    }

    /** Further lines begin with as many blanks as the lead is long. */
    static void print(final PrintWriter out, final String lead, final String text)
    {
        final StringBuilder line = new StringBuilder(lead);
        for (final String word : TerminalText.of(text).strip().split("\\s+", -1))
        {
            if (line.length() > lead.length() && line.length() + 1 + word.length() > COLUMNS)
            {
                out.println(line);
                line.replace(0, line.length(), " ".repeat(lead.length()));
            }

            line.append(line.length() > lead.length() ? " " : "").append(word);
        }

        out.println(line);
    }
}
