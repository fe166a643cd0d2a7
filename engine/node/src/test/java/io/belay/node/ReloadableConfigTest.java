package io.belay.node;

import io.belay.client.Change;
import io.belay.client.ReloadReport;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.config.RedisKeys;
import io.belay.replication.MarketDefinition;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReloadableConfigTest
{
    private static final String TEXT = """
        belay.node=a
        belay.dir=${config.dir}
        belay.node.a.id=1
        belay.node.a.endpoint=127.0.0.1:1
        belay.node.b.id=2
        belay.node.b.endpoint=127.0.0.1:2
        belay.market.owner=a
        belay.market.standby=b
        belay.markets=A,AB,\\
          S1
        belay.markets.dynamic=OPT-*
        belay.kv.s.markets=S1
        belay.node.c.id=3
        belay.node.c.endpoint=127.0.0.1:3000
        belay.market.AB.followers=c
        belay.files.cold=${config.dir}/cold
        belay.journal.retention.bytes=1000000000
        """;
    private static final String NODE_D = "belay.node.d.id=4\nbelay.node.d.endpoint=127.0.0.1:4\n";

    private final List<NodeConfig> applied = new ArrayList<>();

    @TempDir
    private Path directory;
    private Path file;
    private ReloadableConfig source;

    @BeforeEach
    void start() throws IOException
    {
        file = Files.writeString(directory.resolve("belay.properties"), TEXT);
        source = new ReloadableConfig(() -> load(file));
    }

    /** FRRouting/frr#10453, pgbouncer/pgbouncer#1482. */
    @Test
    void shouldApplyNothingOfAnInvalidFile() throws IOException
    {
        assertRefused(TEXT + NODE_D + "belay.journal.retention.age=soon\n", "retention.age");
        assertRefused(TEXT + NODE_D + "belay.marktes=X\n", "belay.marktes");
        assertEquals(List.of(), applied);
    }

    @Test
    void shouldChangeNothingWhereverTheFileIsCutOff() throws IOException
    {
        final NodeConfig initial = source.config();
        for (int length = 0; length <= TEXT.length(); length++)
        {
            assertEquals(List.of(), reload(TEXT.substring(0, length)).applied(), TEXT.substring(0, length));
            assertEquals(initial, source.config());
        }
        assertTrue(reload(NODE_D + TEXT.strip()).isDone());
    }

    @Test
    void shouldShortenABackupOnlyByTheKeyOfItsMarket() throws IOException
    {
        final String month = TEXT + "belay.files.cold.keep=30d\n";
        assertEquals(1, reload(month).applied().size());
        assertEquals(List.of(), reload(month.replace("30d", "1d")).applied());
        assertEquals(List.of(), reload(month + "belay.market.A*.cold.keep=1d\nbelay.files.cold.snapshots=1\n").applied());
        assertEquals(1, reload(month + "belay.market.A.cold.keep=1d\n").applied().size());
    }

    @Test
    void shouldRefuseAShardToWhichAGatewayCouldAppend() throws IOException
    {
        final String exposed = TEXT + "belay.redis.write.markets=*\n";
        assertTrue(reload(exposed).isDone());
        assertEquals(Set.of("A", "AB", "OPT-*"), RedisKeys.from(load(file)).writableMarkets(load(file)));

        assertRefused(exposed.replace("S1", "S1,OPT-2"), "Redis clients could append");
        assertRefused(exposed.replace("=A,", "=F,A,") + "belay.kv.t.markets=F\n", "Redis clients could append");
        assertTrue(reload(exposed.replace("S1", "S1,S2")).isDone());
    }

    @Test
    void shouldRefuseAChangedOrReusedNodeId() throws IOException
    {
        assertRefused(TEXT.replace("id=3", "id=9"), "changes the id");
        assertTrue(reload(TEXT + NODE_D).isDone());
        assertTrue(reload(TEXT).isDone());
        assertEquals(Set.of("a", "b", "c"), source.config().nodes().keySet());
        assertRefused(TEXT + NODE_D.replace(".d.", ".e."), "reuses the id of node d");
    }

    @Test
    void shouldKeepTheSettingsUnlessTheNodeHasAppliedThem() throws IOException
    {
        final Consumer<NodeConfig> failing = (next) ->
        {
            throw new ConfigException("no");
        };
        Files.writeString(file, TEXT + NODE_D);

        assertEquals(Change.Ending.REFUSED, source.reload(false, failing, applied::add).ending());
        assertEquals(2, source.reload(true, (next) -> {}, applied::add).applied().size());
        assertEquals(Change.Ending.FAILED, source.reload(false, (next) -> {}, failing).ending());
        assertEquals(List.of(), applied);
        assertEquals(2, reload(TEXT + NODE_D).applied().size());
    }

    @Test
    void shouldNameButNotApplyWhatNeedsARestart() throws IOException
    {
        final MarketListFile list = new MarketListFile(directory);
        list.append(List.of(MarketRecord.created("OPT-1", 1, 2)));
        final NodeConfig initial = source.config();

        final ReloadReport report = reload(TEXT.replace(":1\n", ":11\n").replace("s.markets=S1", "s.markets=A,S1") +
            "belay.market.OPT-1.w=1\nbelay.market.OPT-*.w=1\nbelay.market.window=16\nbelay.client.window=1024\n");

        assertEquals(List.of("belay.kv.s.markets", "belay.market.OPT-*.w (it applies to an existing market)",
            "belay.market.OPT-1.w (it applies to an existing market)", "belay.market.window", "belay.node.a.endpoint"),
            report.needsRestart(), report::text);
        assertEquals(initial, source.config());
    }

    @Test
    void shouldAddMarketsAndKeepAMissingOne() throws IOException
    {
        final String text = TEXT.replace("=A,", "=NEW,").replace("S1", "S1,S2") + "belay.market.NEW.w=1\n";

        assertEquals(List.of("belay.markets: added NEW", "belay.markets: added S2", "belay.kv.s.markets=S1,S2 (was S1)",
            "belay.market.NEW.w=1"), reload(text).applied());
        assertEquals(List.of("A", "AB", "S1", "NEW", "S2"),
            applied.get(0).markets().stream().map(MarketDefinition::name).toList());
        assertEquals(List.of(), reload(text).applied());
        assertTrue(reload(text).warnings().toString().contains("lacks 'A'"));
    }

    @Test
    void shouldDropTheSettingsOfADeletedMarket() throws IOException
    {
        new MarketListFile(directory)
            .append(List.of(MarketRecord.advanced(MarketId.of("AB"), "AB", MarketRecord.State.DELETED, 0)));

        assertEquals("", reload(TEXT.replace("AB,", "").replaceAll(".*(\\.c\\.|followers).*", "")).text());
        assertEquals(Set.of("a", "b"), source.config().nodes().keySet());
    }

    @Test
    void shouldGiveServicesOfTheSameFileOnlyWhatWasApplied() throws IOException
    {
        final ConfigReloads service = ConfigReloads.of(load(file).with(RedisKeys.READ_MARKETS, "AB", "-D"));
        final ConfigReloads other = ConfigReloads.of(load(Files.writeString(directory.resolve("other"), TEXT)));
        assertNull(service.poll());
        assertEquals("", reload(TEXT + NODE_D + "belay.redis.read.markets=A\nbelay.market.window=16\n").text());
        Files.writeString(file, "");

        final Settings next = service.poll();

        assertEquals(source.config(), NodeConfig.from(next));
        assertEquals("AB", next.text(RedisKeys.READ_MARKETS, null));
        assertNull(service.poll());
        assertNull(other.poll());
    }

    @Test
    void shouldMoveTheAddressesAndTheCoordinatorOfAnotherNodeToItsReplacement() throws IOException
    {
        final String common = "belay.coordination.members=x@127.0.0.1:4000,y@127.0.0.1:4010,z@127.0.0.1:4020\n" + TEXT;
        final String ofC = """
            belay.node.c.files=127.0.0.1:5001
            belay.node.c.kv=127.0.0.1:5002
            belay.node.c.serve=127.0.0.1:5003
            belay.node.c.coordinator=z
            """;
        Files.writeString(file, common + ofC + "belay.redis.from=127.0.0.1:5003\n");
        source = new ReloadableConfig(() -> load(file));
        final ConfigReloads service = ConfigReloads.of(load(file));
        assertEquals(List.of("belay.coordination.members", RedisKeys.FROM),
            reload(common.replace("4020", "4030") + ofC + "belay.redis.from=\n").needsRestart());

        final ReloadReport report = reload(common + ofC.replace(":5", ":6").replace("=z", "=") + NODE_D +
            ofC.replace(".c.", ".d.") + "belay.redis.from=127.0.0.1:6003\n");

        assertTrue(report.isDone() && report.needsRestart().isEmpty(), report::toString);
        final Settings next = service.poll();
        assertEquals("127.0.0.1:6002", next.text("belay.node.c.kv", null));
        assertEquals("127.0.0.1:6003", next.text(RedisKeys.FROM, null));
    }

    private static Settings load(final Path path)
    {
        return Settings.load(List.of(path), Map.of(), new Properties());
    }

    private ReloadReport reload(final String text) throws IOException
    {
        Files.writeString(file, text);

        return source.reload(false, (next) -> {}, applied::add);
    }

    private void assertRefused(final String text, final String reason) throws IOException
    {
        final ReloadReport report = reload(text);
        assertEquals(Change.Ending.REFUSED, report.ending());
        assertTrue(report.text().contains(reason), report::text);
    }
}
