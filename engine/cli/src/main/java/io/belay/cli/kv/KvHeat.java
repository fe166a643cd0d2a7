package io.belay.cli.kv;

import java.util.stream.Stream;

import io.belay.kv.KeyHeat;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the load of a store by key range and minute. */
@Command(
    name = "heat",
    description = "Shows a heat map of the load by key range and minute, the hot keys, and the totals of all shards. Totals " +
        "are counted, and their distribution over the keys is estimated from samples. It asks all replicas.",
    footer = {"Exit status: 0 success, 1 a shard or replica has not reported its load,",
        "2 invalid command line, 4 no replica of the first shard is reachable."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvHeat extends KvAction
{
    @Option(names = "--minutes", paramLabel = "N", defaultValue = "15", order = 1,
        description = "Number of minutes to show, from 1 to 60, including the current one (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(names = "--by", paramLabel = "MEASURE", defaultValue = "operations", order = 2,
        description = "What to show: reads, writes, bytes, conflicts, or operations, which are reads and writes (default: " +
            "${DEFAULT-VALUE}).")
    private String measureName;

    @Override
    Action prepare()
    {
        KeyHeat.checkMinutes(minutes);
        final KeyHeat.Measure measure = Stream.of(KeyHeat.Measure.values())
            .filter((each) -> HeatText.nameOf(each).equals(measureName)).findFirst().orElseThrow(() ->
                new IllegalArgumentException("--by must be reads, writes, bytes, conflicts or operations, not '" + measureName +
                    "'"));

        return (store) -> show(store.shards().heat(minutes), measure);
    }

    private int show(final KeyHeat heat, final KeyHeat.Measure measure)
    {
        if (isJson())
        {
            HeatJson.write(line, storeName(), heat, measure, this::addKey);
            printLine();
        }
        else
        {
            HeatText.lines(heat, measure, this::formatKey).forEach(this::println);
        }

        return heat.problems().isEmpty() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private void addKey(final String name, final byte[] key)
    {
        addJsonField(name, key, Notation.HEX == keyNotation());
    }
}
