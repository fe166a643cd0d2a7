package io.belay.support.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A row for people of each thing that is shown: each column is as wide as what stands in it, so that a table fits into a terminal
 * where it can.
 */
public final class TextTable<T>
{
    private static final String GAP = "  ";

    private final List<T> shown;
    /** Each has its heading and its cells, padded to one width. */
    private final List<List<String>> columns = new ArrayList<>();

    public TextTable(final List<T> shown)
    {
        this.shown = shown;
    }

    public void left(final String heading, final Function<T, String> cell)
    {
        column(heading, cell, false);
    }

    public void right(final String heading, final Function<T, String> cell)
    {
        column(heading, cell, true);
    }

    private void column(final String heading, final Function<T, String> cell, final boolean isRight)
    {
        final List<String> cells = Stream.concat(Stream.of(heading), shown.stream().map(cell)).toList();
        final int width = widthOf(cells.stream(), 0);
        columns.add(cells.stream().map((text) ->
        {
            final String blanks = " ".repeat(width - text.length());

            return isRight ? blanks + text : text + blanks;
        }).toList());
    }

    public static int widthOf(final Stream<String> cells, final int widthMin)
    {
        return cells.mapToInt(String::length).reduce(widthMin, Math::max);
    }

    /** Prints nothing when there is no row but the headings. */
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

        final boolean hasNotes = columns.get(columns.size() - 1).get(0).isBlank();
        final List<List<String>> part = new ArrayList<>(columns.subList(0, 1));
        for (final List<String> column : columns.subList(1, columns.size() - (hasNotes ? 1 : 0)))
        {
            if (part.size() > 1 && lengthOf(part) + GAP.length() + column.get(0).length() > width)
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
        for (int row = 1; row <= shown.size(); row++)
        {
            namesByNote.computeIfAbsent(columns.get(columns.size() - 1).get(row).strip(), (note) -> new ArrayList<>())
                .add(columns.get(0).get(row).strip());
        }

        namesByNote.remove("");
        namesByNote.forEach((note, names) ->
            Paragraph.fold("- " + String.join(", ", names) + ": " + note, width).forEach(out::println));
    }

    private static int lengthOf(final List<List<String>> part)
    {
        return part.stream().mapToInt((column) -> column.get(0).length() + GAP.length()).sum() - GAP.length();
    }

    private void print(final List<List<String>> part, final PrintWriter out)
    {
        IntStream.range(0, shown.isEmpty() ? 0 : 1 + shown.size()).forEach((row) ->
            out.println(part.stream().map((column) -> column.get(row)).collect(Collectors.joining(GAP)).stripTrailing()));
    }
}
