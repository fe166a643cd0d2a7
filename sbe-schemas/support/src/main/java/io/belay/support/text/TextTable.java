package io.belay.support.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A human-readable table with one row per element of a list. By default a column is only as wide as its longest cell, so that the
 * table fits into a terminal if possible.
 */
public final class TextTable<T>
{
    private static final int GAP_DEFAULT = 2;

    private final List<T> elements;
    private final int gap;
    private final List<Column> columns = new ArrayList<>();

    /** A heading and its cells. */
    public static final class Column
    {
        private final List<String> cells;
        private final boolean isRight;
        private int width;
        private int gap;

        private Column(final List<String> cells, final boolean isRight, final int gap)
        {
            this.cells = cells;
            this.isRight = isRight;
            this.gap = gap;
            width = widthOf(cells.stream(), 0);
        }

        /** Sets a fixed width. A longer cell is not truncated; it shifts the rest of its row. */
        public Column width(final int fixedWidth)
        {
            width = fixedWidth;

            return this;
        }

        public Column atLeast(final int widthMin)
        {
            return width(Math.max(width, widthMin));
        }

        /** Sets the number of spaces before this column. */
        public Column gap(final int blanks)
        {
            gap = blanks;

            return this;
        }

        private String cell(final int row, final boolean isLast)
        {
            final String text = cells.get(row);
            final String blanks = " ".repeat(Math.max(0, width - text.length()));

            return isRight ? blanks + text : text + (isLast ? "" : blanks);
        }
    }

    public TextTable(final List<T> elements)
    {
        this(elements, GAP_DEFAULT);
    }

    /** @param gap the number of spaces between columns. */
    public TextTable(final List<T> elements, final int gap)
    {
        this.elements = elements;
        this.gap = gap;
    }

    public Column left(final String heading, final Function<T, String> cell)
    {
        return column(heading, cell, false);
    }

    public Column right(final String heading, final Function<T, String> cell)
    {
        return column(heading, cell, true);
    }

    private Column column(final String heading, final Function<T, String> cell, final boolean isRight)
    {
        final Column column = new Column(Stream.concat(Stream.of(heading), elements.stream().map(cell)).toList(), isRight, gap);
        columns.add(column);

        return column;
    }

    public static int widthOf(final Stream<String> cells, final int widthMin)
    {
        return cells.mapToInt(String::length).reduce(widthMin, Math::max);
    }

    /** Returns the heading line, even if there are no rows, and then the rows. A line whose last cell is empty ends in spaces. */
    public Stream<String> lines()
    {
        return lines(columns);
    }

    /** Returns the {@link #lines} without the headings. */
    public Stream<String> rows()
    {
        return lines().skip(1);
    }

    /** Prints the lines without trailing spaces. Prints nothing if there are no rows. */
    public void print(final PrintWriter out)
    {
        print(columns, out);
    }

    /**
     * Prints the table for a terminal. Columns that do not fit continue in further tables, each of which repeats the first
     * column. A last column without a heading holds notes, which move below the table if it is too wide.
     */
    public void print(final int width, final PrintWriter out)
    {
        if (lengthOf(columns) <= width)
        {
            print(out);

            return;
        }

        final boolean hasNotes = columns.get(columns.size() - 1).cells.get(0).isBlank();
        final List<Column> part = new ArrayList<>(columns.subList(0, 1));
        for (final Column column : columns.subList(1, columns.size() - (hasNotes ? 1 : 0)))
        {
            if (part.size() > 1 && lengthOf(part) + column.gap + column.width > width)
            {
                print(part, out);
                part.subList(1, part.size()).clear();
            }

            part.add(column);
        }

        print(part, out);
        if (hasNotes)
        {
            printNotes(width, out);
        }
    }

    private void printNotes(final int width, final PrintWriter out)
    {
        final Map<String, List<String>> namesByNote = new LinkedHashMap<>();
        for (int row = 1; row <= elements.size(); row++)
        {
            namesByNote.computeIfAbsent(columns.get(columns.size() - 1).cells.get(row).strip(), (note) -> new ArrayList<>())
                .add(columns.get(0).cells.get(row).strip());
        }

        namesByNote.remove("");
        namesByNote.forEach((note, names) ->
            Paragraph.fold("- " + String.join(", ", names) + ": " + note, width).forEach(out::println));
    }

    private static int lengthOf(final List<Column> part)
    {
        return part.stream().mapToInt((column) -> column.gap + column.width).sum() - part.get(0).gap;
    }

    private void print(final List<Column> part, final PrintWriter out)
    {
        if (!elements.isEmpty())
        {
            lines(part).map(String::stripTrailing).forEach(out::println);
        }
    }

    private Stream<String> lines(final List<Column> part)
    {
        return IntStream.rangeClosed(0, elements.size()).mapToObj((row) ->
        {
            final StringBuilder line = new StringBuilder();
            for (int i = 0; i < part.size(); i++)
            {
                line.append(" ".repeat(0 == i ? 0 : part.get(i).gap)).append(part.get(i).cell(row, i == part.size() - 1));
            }

            return line.toString();
        });
    }
}
