package io.belay.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.common.Terminal;
import io.belay.node.MarketField;
import io.belay.node.NodeBackups;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCoordinators;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Alone;
import org.junit.jupiter.api.Test;

/** Scripts depend on each format of {@code belay status}. {@code -Dbelay.golden.write=true} regenerates the expected output. */
class StatusFormatsTest
{
    private static final Path GOLDEN = Path.of("src/test/resources/status.txt");
    private static final Map<Integer, String> NODES = Map.of(1, "alpha", 2, "beta");
    private static final long SECOND_NS = 1_000_000_000L;

    /** Gives each field its own value, which grows with each step. */
    private static long value(final Enum<?> field, final int steps)
    {
        return (1 + Math.floorMod(field.name().hashCode(), 9973)) * 1001L * steps;
    }

    private static NodeStatus node(final boolean isAlive, final int steps)
    {
        final Map<NodeField, Long> values = new EnumMap<>(NodeField.class);
        for (final NodeField field : NodeField.values())
        {
            values.put(field, value(field, steps));
        }

        values.put(NodeField.LINK_SECRETS, 2L);
        values.put(NodeField.LINK_FILE_REFUSED, isAlive ? 0L : 1L);
        values.put(NodeField.LINK_SEALING_ID, isAlive ? 0xA1B2C3L : -1L);
        values.put(NodeField.LINK_NETWORK, isAlive ? 3L : 2L);
        values.put(NodeField.JOURNAL_FAILED, isAlive ? 0L : 1L);
        values.put(NodeField.JOURNAL_WAITS, isAlive ? 1L : 0L);

        return new NodeStatus(
            "alpha", 77, isAlive, false, isAlive ? 100 : 0, 1_800_000_000_000L, "/dev/shm/belay",
            values.get(NodeField.JOURNAL_SEQUENCE), values.get(NodeField.JOURNAL_DURABLE_SEQUENCE), !isAlive,
            values.get(NodeField.CLIENTS), values.get(NodeField.APPENDS_REFUSED), values.get(NodeField.DEFECTS),
            values.get(NodeField.ERRORS), 7, values,
            List.of(
                market("BTC-USD", steps, 1, OwnerState.LIVE.code(), Alone.STANDBY),
                market("ETH-USD", steps, 1, OwnerState.REPAIRING.code(), Alone.OWNER),
                market("SOL-USD", steps, 2, 2, Alone.NONE),
                new NodeStatus.Market("XRP-USD", 4, Map.of(MarketField.ROLE, 3L, MarketField.TXID, 5L), NODES)),
            List.of(new NodeStatus.ObservedError(3, 1_800_000_001_000L, 1_800_000_002_000L, "the disk is \"full\"\n\tat x")),
            new SeenCoordinators(List.of("c1", "c2", "c3"), "c1", false, List.of("c3")),
            List.of(
                new NodeStatus.Reader("risk", 78, NodeStatus.ReaderState.LIVE, 1234, 5_000_000, 67_890, 2, 123_456, ""),
                new NodeStatus.Reader("79", 79, NodeStatus.ReaderState.GONE, 0, 0, 0, 0, 0, "reads at another server")),
            NodeBackups.NONE);
    }

    private static NodeStatus.Market market(
        final String name, final int steps, final long role, final long state, final Alone alone)
    {
        final Map<MarketField, Long> values = new EnumMap<>(MarketField.class);
        for (final MarketField field : MarketField.values())
        {
            values.put(field, value(field, steps));
        }

        values.put(MarketField.ROLE, role);
        values.put(MarketField.STATE, state);
        values.put(MarketField.EPOCH, 7L << 16 | 2);
        values.put(MarketField.POSITION, 9_000_000L);
        values.put(MarketField.DURABLE_POSITION, 8_999_000L);
        values.put(MarketField.STANDBY_POSITION, 8_000_000L);
        values.put(MarketField.STANDBY_SLOW, 0L);
        values.put(MarketField.W, 2L);
        values.put(MarketField.CONFIGURED_W, 2L);
        values.put(MarketField.MINIMUM_W, 1L);
        values.put(MarketField.FOLLOWERS, 0L);
        values.put(MarketField.OWNER_NODE, 1L);
        values.put(MarketField.STANDBY_NODE, 2L);
        values.put(MarketField.ALONE, (long)alone.value());

        return new NodeStatus.Market(name, name.length(), values, NODES);
    }

    private static String allFormats()
    {
        final StringWriter text = new StringWriter();
        final PrintWriter out = new PrintWriter(text);
        for (final boolean isAlive : new boolean[]{true, false})
        {
            final NodeStatus status = node(isAlive, 3);
            final StatusRates rates = StatusRates.between(node(isAlive, 1), status, 2 * SECOND_NS);
            StatusText.print(status, status.markets(), isAlive, true, out);
            out.println();
            StatusScreen.of(status, status.markets(), List.of(), rates, MarketOrder.NAME, 200, 40).stream()
                .skip(1) // This contains the time of day.
                .forEach(out::println);
            out.println();
            out.println(StatusJson.of(status, status.markets(), isAlive ? rates : null).replace(",\"", ",\n\""));
            out.println();
        }

        return text.toString();
    }

    @Test
    void shouldMatchGoldenOutput() throws IOException
    {
        if (Boolean.getBoolean("belay.golden.write"))
        {
            Files.writeString(GOLDEN, allFormats());
        }

        assertEquals(Files.readString(GOLDEN), allFormats());
    }

    @Test
    void shouldFitIntoATerminalWithoutLosingAWord()
    {
        for (final boolean isAlive : new boolean[]{true, false})
        {
            final NodeStatus status = node(isAlive, 3);
            final Set<String> words = words(text(status, Terminal.NONE.columns()));
            for (int width = 40; width <= 240; width++)
            {
                final int widthMax = width;
                final String text = text(status, width);

                assertEquals(List.of(), text.lines().filter((line) -> line.length() > widthMax).toList());
                assertEquals(words, words(text), text);
            }
        }
    }

    @Test
    void shouldContinueAWideTableBelowWithTheNamesOfItsRows()
    {
        final String text = text(node(true, 3), 80);

        assertEquals("""
            MARKET   ROLE     STATE      EPOCH  W        TXID   COMMITTED   POSITION
            BTC-USD  owner    LIVE       7.2    2  19,030,011  21,135,114  9,000,000
            MARKET         LAG   SNAPSHOT  HEIR  AFTER     ALONE
            BTC-USD  1,000,000  3,069,066  beta  447447ns  standby
            """, text.lines().filter((line) -> line.matches("(MARKET|BTC-USD) .*")).collect(Collectors.joining("\n", "", "\n")));
        assertTrue(text.contains("\n- BTC-USD, ETH-USD, SOL-USD: not as configured: "), text);
    }

    private static String text(final NodeStatus status, final int width)
    {
        final StringWriter text = new StringWriter();
        StatusText.print(status, status.markets(), List.of(), true, true, width, new PrintWriter(text));

        return text.toString();
    }

    private static Set<String> words(final String text)
    {
        return Stream.of(text.split("[,:]?\\s+", -1)).collect(Collectors.toCollection(TreeSet::new));
    }
}
