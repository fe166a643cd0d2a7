package io.belay.cli.kv;

import io.belay.kv.KeyHeat;
import io.belay.support.text.JsonLine;
import io.belay.support.text.Line;

import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Writes one measure of a {@link KeyHeat} as JSON, for {@code belay kv heat} and the dashboard. */
public final class HeatJson
{
    private HeatJson()
    {
    }

    /**
     * Returns the object for the dashboard, in which keys are escaped text.
     *
     * @param showsKeys false to leave out all keys and the bounds of the ranges.
     */
    public static String forDisplay(
        final String store, final KeyHeat heat, final KeyHeat.Measure measure, final boolean showsKeys)
    {
        final JsonLine line = new JsonLine();
        write(line, store, heat, measure, showsKeys ? (name, key) -> line.text(name, EscapedText.escape(key)) : (name, key) ->
            { });

        return line.take();
    }

    /** @param keyField adds a field with a key to the line. */
    static void write(
        final Line line,
        final String store,
        final KeyHeat heat,
        final KeyHeat.Measure measure,
        final BiConsumer<String, byte[]> keyField)
    {
        line.text("store", store);
        line.word("by", HeatText.nameOf(measure));
        line.texts("minutes", heat.minutes().stream().map(Instant::toString).toList());
        line.beginObject("totals");
        Stream.of(KeyHeat.Measure.values()).forEach((each) -> line.number(HeatText.nameOf(each), heat.total(each)));
        line.endObject();
        line.objects("ranges", heat.rows(measure), (row) ->
        {
            keyField.accept("from", row.range().from());
            keyField.accept("to", row.range().to());
            line.text("shard", row.shard());
            writeCells(line, row.cells());
        });
        line.objects("hotKeys", heat.hotKeys(measure), (hotKey) ->
        {
            keyField.accept("key", hotKey.key());
            line.text("shard", hotKey.shard());
            line.number("count", hotKey.count());
        });
        line.texts("problems", heat.problems());
    }

    private static void writeCells(final Line line, final List<KeyHeat.Cell> cells)
    {
        line.beginList("counts");
        for (final KeyHeat.Cell cell : cells)
        {
            if (KeyHeat.Coverage.UNKNOWN == cell.coverage())
            {
                line.absent(null);
            }
            else
            {
                line.number(null, cell.count());
            }
        }

        line.endList();
        line.beginList("complete");
        cells.forEach((cell) -> line.flag(null, KeyHeat.Coverage.COMPLETE == cell.coverage()));
        line.endList();
    }
}
