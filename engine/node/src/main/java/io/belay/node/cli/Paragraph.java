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

    static void print(final PrintWriter out, final String lead, final String text)
    {
        out.println(of(lead, text));
    }

    /** Further lines begin with as many blanks as the lead is long. */
    static String of(final String lead, final String text)
    {
        final StringBuilder lines = new StringBuilder(lead);
        int column = lead.length();
        for (final String word : TerminalText.of(text).strip().split("\\s+", -1))
        {
            if (column > lead.length())
            {
                final boolean hasRoom = column + 1 + word.length() <= COLUMNS;
                lines.append(hasRoom ? " " : System.lineSeparator() + " ".repeat(lead.length()));
                column = hasRoom ? column + 1 : lead.length();
            }

            lines.append(word);
            column += word.length();
        }

        return lines.toString();
    }
}
