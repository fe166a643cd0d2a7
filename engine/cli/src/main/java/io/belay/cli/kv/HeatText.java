package io.belay.cli.kv;

import io.belay.cli.common.CompactNumbers;
import io.belay.kv.KeyHeat;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Draws a {@link KeyHeat} with ASCII characters. Keys are in the last column, so long ones do not disturb the map. */
public final class HeatText
{
    /** From cold to hot. Each shade stands for up to twice the load of the one before it. */
    private static final String SHADES = ".:-+#@";
    private static final String UNKNOWN = "?";
    private static final String INCOMPLETE = "~";
    private static final int MAP_WIDTH = 30;
    private static final int CELL_WIDTH_MAX = 6;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final KeyHeat heat;
    private final KeyHeat.Measure measure;
    private final Function<byte[], String> keyFormat;
    private final List<KeyHeat.Row> rows;
    private final List<Instant> minutes;
    private final int cellWidth;
    private final long highest;
    private final List<String> lines = new ArrayList<>();

    private HeatText(final KeyHeat heat, final KeyHeat.Measure measure, final Function<byte[], String> keyFormat)
    {
        this.heat = heat;
        this.measure = measure;
        this.keyFormat = keyFormat;
        rows = heat.rows(measure);
        minutes = heat.minutes();
        cellWidth = Math.max(1, Math.min(CELL_WIDTH_MAX, MAP_WIDTH / minutes.size()));
        highest = rows.stream().flatMap((row) -> row.cells().stream()).mapToLong(KeyHeat.Cell::count).max().orElse(0);
    }

    /** Returns the default output of {@code belay kv heat}: the map of reads and writes, the hot keys and the totals. */
    public static List<String> lines(final KeyHeat heat)
    {
        return lines(heat, KeyHeat.Measure.OPERATIONS, EscapedText::escape);
    }

    static List<String> lines(final KeyHeat heat, final KeyHeat.Measure measure, final Function<byte[], String> keyFormat)
    {
        final HeatText text = new HeatText(heat, measure, keyFormat);
        text.addMap();
        text.addLegend();
        text.addHotKeys();
        text.addTotals();

        return List.copyOf(text.lines);
    }

    static String nameOf(final KeyHeat.Measure measure)
    {
        return measure.name().toLowerCase(Locale.ROOT);
    }

    private void addMap()
    {
        lines.add("Estimated " + nameOf(measure) + " by key range and minute, " + TIME.format(minutes.get(0)) + " to " +
            TIME.format(minutes.get(minutes.size() - 1)) + " UTC");
        lines.add("");
        final TextTable<Integer> table = new TextTable<>(IntStream.range(0, rows.size()).boxed().toList());
        table.left("shard", (row) -> beginsShard(row) ? rows.get(row).shard() : "");
        table.left(timeAxis(), (row) -> rows.get(row).cells().stream().map((cell) -> shadeOf(cell).repeat(cellWidth))
            .collect(Collectors.joining("", "|", "|")));
        table.right("total", (row) -> totalOf(rows.get(row)));
        table.left("from key", (row) -> 0 == row ? "(first key)" : keyFormat.apply(rows.get(row).range().from()));
        final List<String> tableLines = table.lines().toList();
        final String indent = " ".repeat(tableLines.get(1).indexOf('|'));
        final String border = indent + "+" + "=".repeat(minutes.size() * cellWidth) + "+";
        lines.add(tableLines.get(0));
        for (int row = 0; row < rows.size(); row++)
        {
            if (beginsShard(row))
            {
                lines.add(border);
            }

            lines.add(tableLines.get(row + 1));
        }

        lines.add(indent + IntStream.range(0, minutes.size())
            .mapToObj((column) -> (isPartial(column) ? INCOMPLETE : "=").repeat(cellWidth))
            .collect(Collectors.joining("", "+", "+")));
    }

    private boolean beginsShard(final int row)
    {
        return 0 == row || !rows.get(row).shard().equals(rows.get(row - 1).shard());
    }

    private boolean isPartial(final int column)
    {
        return rows.stream().anyMatch((row) -> KeyHeat.Coverage.PARTIAL == row.cells().get(column).coverage());
    }

    /** Each label begins above its minute. */
    private String timeAxis()
    {
        final StringBuilder axis = new StringBuilder();
        for (int column = 0; column < minutes.size(); column += CELL_WIDTH_MAX == cellWidth ? 1 : cellWidth > 1 ? 5 : 10)
        {
            axis.append(" ".repeat(1 + column * cellWidth - axis.length())).append(TIME.format(minutes.get(column)));
        }

        return axis.toString();
    }

    private String shadeOf(final KeyHeat.Cell cell)
    {
        if (0 == cell.count())
        {
            return KeyHeat.Coverage.UNKNOWN == cell.coverage() ? UNKNOWN : " ";
        }

        int shade = 0;
        while (cell.count() > limitOf(shade))
        {
            shade++;
        }

        return SHADES.substring(shade, shade + 1);
    }

    private long limitOf(final int shade)
    {
        return highest >> (SHADES.length() - 1 - shade);
    }

    private static String totalOf(final KeyHeat.Row row)
    {
        return row.cells().stream().allMatch((cell) -> KeyHeat.Coverage.UNKNOWN == cell.coverage()) ? UNKNOWN :
            CompactNumbers.count(row.total());
    }

    private void addLegend()
    {
        if (highest > 0)
        {
            lines.add("Per minute, up to:" + IntStream.range(0, SHADES.length()).filter((shade) -> limitOf(shade) > 0)
                .mapToObj((shade) -> "  " + SHADES.charAt(shade) + " " + CompactNumbers.count(limitOf(shade)))
                .collect(Collectors.joining()));
        }

        lines.add("Blank: none  " + UNKNOWN + " unknown  " + INCOMPLETE + " some of that minute's load may be missing");
    }

    private void addHotKeys()
    {
        final List<KeyHeat.HotKey> hotKeys = heat.hotKeys(measure);
        final long total = heat.total(measure);
        lines.add("");
        if (hotKeys.isEmpty())
        {
            lines.add("No hot key was found.");
            return;
        }

        final TextTable<KeyHeat.HotKey> table = new TextTable<>(hotKeys);
        table.right(nameOf(measure), (hotKey) -> CompactNumbers.count(hotKey.count()));
        table.right("share", (hotKey) -> Math.round(100.0 * hotKey.count() / total) + "%");
        table.left("shard", KeyHeat.HotKey::shard);
        table.left("hot key", (hotKey) -> keyFormat.apply(hotKey.key()));
        table.lines().forEach(lines::add);
    }

    private void addTotals()
    {
        lines.add("");
        lines.add((heat.problems().isEmpty() ? "All shards: " : "At least: ") +
            Stream.of(KeyHeat.Measure.READS, KeyHeat.Measure.WRITES, KeyHeat.Measure.BYTES, KeyHeat.Measure.CONFLICTS)
                .map((each) -> nameOf(each) + " " + CompactNumbers.count(heat.total(each))).collect(Collectors.joining(", ")));
        heat.problems().forEach((problem) ->
            lines.addAll(Paragraph.fold("WARNING " + TerminalText.of(problem), Paragraph.COLUMNS)));
    }
}
