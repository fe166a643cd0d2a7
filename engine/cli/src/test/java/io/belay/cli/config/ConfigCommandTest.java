package io.belay.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.system.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCommandTest
{
    private static final List<String> PAIR = List.of(
        "belay.node.alpha.id=1", "belay.node.alpha.endpoint=localhost:9001", "belay.node.beta.id=2",
        "belay.node.beta.endpoint=localhost:9002", "belay.markets=A,B", "belay.market.owner=alpha", "belay.market.standby=beta",
        "belay.driver.profile=dev");

    @TempDir
    private Path directory;

    private String file(final String name, final String... lines) throws IOException
    {
        final Map<String, String> linesByKey = new TreeMap<>();
        Stream.concat(PAIR.stream(), Stream.of(lines)).forEach((line) -> linesByKey.put(line.split("=", 2)[0], line));

        return Files.write(directory.resolve(name), linesByKey.values()).toString();
    }

    private static CommandRun assertExits(final int code, final String... args)
    {
        final CommandRun run = CommandRun.of(args);
        assertEquals(code, run.code(), run::toString);

        return run;
    }

    private static void assertHas(final String words, final String text)
    {
        assertTrue(text.replaceAll("\\s+", " ").contains(words), text);
    }

    private List<String> differences(final int code, final String one, final String other) throws IOException
    {
        return assertExits(code, "config", "check", file("one", one.split(" ", -1)), file("other", other.split(" ", -1))).out()
            .lines().filter((line) -> line.matches("(belay|aeron)\\..*")).toList();
    }

    @ParameterizedTest
    @CsvSource({"belay.disk.timeout=5", "belay.dsk.timeout=5s", "belay.market.standby=alpha", "belay.client.window=3"})
    void shouldRejectWithSameMessageAsNode(final String line) throws IOException
    {
        final String file = file("bad", line, "belay.node=alpha", "belay.dir=/none");

        assertEquals(assertExits(2, "node", file, "--print-config").err(), assertExits(2, "config", "check", file).err());
        assertHas("belay: " + file + ": ", assertExits(2, "config", "check", file("good"), file).err());
    }

    @Test
    void shouldRejectBadDriverSettingIfEmbeddedAndOtherwiseWarn() throws IOException
    {
        for (final String line : List.of("aeron.threading.mode=INVOKER", "aeron.mtu.length=long", "belay.link=sealed"))
        {
            assertExits(2, "config", "check", file("inside", line, "belay.driver.embedded=true"));
            assertHas("WARNING no media driver would start", assertExits(0, "config", "check", file("beside", line)).err());
        }
    }

    @Test
    void shouldShowAndCompareTheMarketsThatCanBeCreated() throws IOException
    {
        final String dynamic = "belay.markets.dynamic=O*,F*";
        final String file = file("dynamic", dynamic, "belay.markets=", "belay.market.O*.cold.snapshots=7");

        assertEquals(List.of("belay.markets.dynamic MUST AGREE"), differences(1, dynamic, "belay.markets.dynamic="));
        assertEquals(List.of("belay.market.OP*.w.min MUST AGREE"),
            differences(1, dynamic, "belay.markets.dynamic=F*,O* belay.market.OP*.w.min=2"));
        assertHas("markets that match F*,O* can be created, up to 10000", assertExits(0, "config", "check", file).out());
        assertHas("in effect 7", assertExits(0, "config", "explain", "belay.market.O*.cold.snapshots", "--config", file).out());
    }

    @Test
    void shouldCheckEachNodeOfThePackagedFile()
    {
        final String file = "../../scripts/package/belay.properties";
        final CommandRun run = assertExits(0, "config", "check", file);

        assertEquals(new CommandRun(0,
            file + ": node alpha would start in /var/lib/belay/alpha, as set by the systemd unit\n" +
            file + ": node beta would start in /var/lib/belay/beta, as set by the systemd unit\n", ""), run);
        assertEquals(file + ": node beta would start in /disk\n",
            assertExits(0, "config", "check", file, "-Dbelay.node=beta", "-Dbelay.dir=/disk").out());
    }

    @Test
    void shouldPrintWarningSharedByAllNodesOnce() throws IOException
    {
        final String err = assertExits(0, "config", "check",
            file("doubt", "belay.readers.keep.bytes=1g", "belay.market.B.w=1", "belay.node.beta.endpoint=far:9002")).err();

        assertEquals(3, err.lines().count(), err);
        assertHas("no retention limit is set, so all files are retained belay: WARNING market B has W=1", err);
        assertHas("WARNING links to other machines are not encrypted", err);
    }

    @Test
    void shouldWarnOfShardsOnSeveralMachinesWithoutAddresses() throws IOException
    {
        final String sharded = "belay.kv.risk.markets=A,B";
        final String far = "belay.node.beta.endpoint=far:9002";
        final String[] addresses = {"belay.link=network", "belay.node.alpha.kv=localhost:9011", "belay.node.beta.kv=far:9012",
            "belay.node.alpha.clients=localhost:9021", sharded, far};

        assertHas("WARNING store risk has several markets, but cannot reach a shard whose owner is on another machine: set " +
            "belay.node.beta.clients", assertExits(0, "config", "check", file("far", addresses)).err());
        assertEquals("", assertExits(0, "config", "check", file("far", addresses), "-Dbelay.node.beta.clients=far:9022").err());
        assertEquals("", assertExits(0, "config", "check", file("near", sharded)).err());
        assertEquals("", assertExits(0, "config", "check", file("one", "belay.link=network", "belay.kv.r.markets=A", far)).err());
    }

    @Test
    void shouldIgnoreNotationAndMachineSpecificSettingsInDiff() throws IOException
    {
        assertEquals(List.of(), differences(0,
            "belay.node=alpha belay.dir=/a aeron.dir=/x belay.link.secret.file=/s belay.link=sealed belay.disk.timeout=2000ms " +
                "belay.coordination.members=a@h:1,b@h:11,c@h:21 belay.coordination.member=a aeron.mtu.length=8k",
            "belay.node=beta belay.dir=/b belay.link.secret.file=/t belay.link=SEALED belay.markets=B,A " +
                "belay.coordination.members=c@h:21,b@h:11,a@h:1 belay.frame.length.max=1024k belay.market.owner=beta " +
                "belay.market.A.owner=alpha belay.market.B.owner=alpha belay.threading=dedicated"));
    }

    @Test
    void shouldFindNoDifferenceBetweenEncryptedAndSealed() throws IOException
    {
        final String secret = "belay.link.secret.file=/s ";

        assertEquals(List.of(), differences(0, secret + "belay.link=Encrypted", secret + "belay.link=sealed"));
        assertEquals(
            List.of("belay.link may differ"), differences(0, secret + "belay.link=encrypted", secret + "belay.link=network"));
    }

    @ParameterizedTest
    @CsvSource({"node", "coordinator", "driver"})
    void shouldPrintEncryptedAsSealed(final String command) throws IOException
    {
        final String file = file("alias", "belay.link=encrypted", "belay.link.secret.file=/s", "belay.node=alpha", "belay.dir=/a",
            "belay.coordination.members=a@h:1,b@h:11,c@h:21", "belay.coordination.member=a", "belay.coordination.directory=/c");

        assertHas("belay.link=sealed #", assertExits(0, command, "--print-config", file).out());
    }

    @Test
    void shouldExitWith1OnlyForSettingsThatMustAgree() throws IOException
    {
        assertEquals(
            List.of("belay.disk.timeout may differ", "belay.market.failover.after may differ", "belay.market.window may differ"),
            differences(0, "belay.disk.timeout=3s belay.market.window=64", "belay.market.failover.after=1s"));
        assertEquals(
            List.of("belay.frame.length.max MUST AGREE", "belay.link.secret.file MUST AGREE",
                "belay.market.B.owner MUST AGREE", "belay.market.B.standby MUST AGREE", "belay.node.beta.id MUST AGREE"),
            differences(1, "belay.frame.length.max=64k belay.node.beta.id=3",
                "belay.market.B.owner=beta belay.market.B.standby=alpha belay.link.secret.file=/s"));
    }

    @Test
    void shouldLetOnlyNonReplicaNodeOmitMarket() throws IOException
    {
        final String three = "belay.node.gamma.id=3 belay.node.gamma.endpoint=localhost:9003";

        assertEquals(List.of("belay.markets MUST AGREE"), differences(1, three, three + " belay.markets=A belay.node=beta"));
        assertEquals(List.of("belay.markets may differ"), differences(0, three, three + " belay.markets=A belay.node=gamma"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "belay.disk.timout|did you mean 'belay.disk.timeout'?",
        "BELAY_DISK_TIMEOUT|did you mean 'belay.disk.timeout'?",
        "belay.market.BTC-USD.ownr|did you mean 'belay.market.BTC-USD.owner'?",
        "aeron.mtu.lenght|did you mean 'aeron.mtu.length'?",
        "retention|did you mean 'belay.journal.retention.bytes' or 'belay.journal.retention.age'?",
        "nothing.like.it|'belay config docs' lists all"})
    void shouldSuggestCorrectionForUnknownKey(final String key, final String words) throws IOException
    {
        assertHas(words, assertExits(2, "config", "explain", key, "--config", file("any")).err());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "belay.disk.timeout|takes a duration in ns, us, ms, s, m, h or d: 100ms to 1h default 2s machines may use different " +
            "values " +
            "in effect 3s (-D)",
        "belay.threading|in effect SHARED (profile frugal)",
        "belay.node.alpha.endpoint|must all use the same value in effect localhost:9001 (FILE)",
        "belay.dir|/var/lib/belay/alpha (as set by the systemd unit) for alpha in effect /var/lib/belay/beta",
        "belay.market.A.owner|in effect alpha (FILE)",
        "belay.market.failover.after|in effect 0s (default) for A in effect 1s (FILE) for B",
        "belay.market.C.owner|in effect nothing: 'C' is not in the configuration",
        "belay.kv.risk.size|default 1g machines must all use the same value in effect 1g (default)",
        "aeron.mtu.length|default 1408 in Aeron in effect 8192 (profile frugal)",
        "aeron.timer.interval|in effect the default"})
    void shouldExplainAKeyWithItsValueAndOrigin(final String key, final String words) throws IOException
    {
        final String file =
            file("full", "belay.driver.profile=frugal", "belay.market.B.failover.after=1s", "belay.kv.risk.markets=A");

        assertHas(words.replace("FILE", file),
            assertExits(0, "config", "explain", key, "--config", file, "-Dbelay.disk.timeout=3000ms").out());
    }

    @Test
    void shouldExplainAKeyOfAFileThatIsRefused() throws IOException
    {
        final CommandRun run = assertExits(0, "config", "explain", "belay.wal.mtu", "--config", file("bad", "belay.wal.mtu=9k"));

        assertHas("WARNING no node would start: 'belay.wal.mtu=9k'", run.err());
        assertHas("a multiple of 32 default 1408 machines may use different values in effect 9k (", run.out());
    }

    @Test
    void shouldPrintTheTablesOfTheManual() throws IOException
    {
        final String tables = Stream.of(Files.readString(Path.of("../docs/reference/settings.md")).strip().split("\n\n"))
            .filter((paragraph) -> paragraph.contains("| default | range | meaning |"))
            .collect(Collectors.joining("\n\n", "", "\n"));

        assertEquals(tables, assertExits(0, "config", "docs").out());
    }

    @Test
    void shouldDescribeEverySettingWithoutMarkdown() throws IOException
    {
        final String file = file("any");
        final List<String> keys = KnownKeys.meanings().lines().filter((line) -> line.startsWith("belay."))
            .map((line) -> line.split(" ", 2)[0]).toList();
        final KnownKeys known = new KnownKeys();

        assertTrue(keys.size() > 50, keys::toString);
        assertEquals(List.of(), keys.stream().map((key) -> known.find(key).orElseThrow().plainMeaning())
            .filter((meaning) -> meaning.matches(".*([\\[\\]`]|\\.md).*")).toList());
        assertHas("serves published files to other machines.",
            assertExits(0, "config", "explain", "belay.node.NAME.files", "--config", file).out());
    }
}
