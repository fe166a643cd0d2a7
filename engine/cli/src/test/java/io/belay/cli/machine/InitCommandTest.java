package io.belay.cli.machine;

import io.belay.driver.SecretFile;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.system.CommandRun;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class InitCommandTest
{
    private static final String PAIR = "alpha=192.0.2.1 beta=192.0.2.2";

    @TempDir
    private Path directory;

    static CommandRun init(final Path directory, final String arguments)
    {
        return CommandRun.of(
            Stream.concat(Stream.of("init", "--out", directory.toString()), Stream.of(arguments.split(" ")))
                .toArray(String[]::new));
    }

    private static List<ConfiguredNode> nodesIn(final Path directory)
    {
        return ConfiguredNode.allOf(Settings.load(List.of(directory.resolve("belay.properties")), Map.of(), new Properties()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        alpha=192.0.2.1                      | at least two nodes
        alpha beta                           | is not NAME=HOST
        a=2001:db8::1 b=2001:db8::2          | alpha=[fd00::7]
        a=2001:db8::1 b=2001:db8::2          | put an IPv6 address in brackets
        ..=192.0.2.1 b=192.0.2.2             | is not NAME=HOST
        a=192.0.2.1 a=192.0.2.2              | two machines are named a
        a=192.0.2.1 b=192.0.2.1              | b=192.0.2.1:20223
        a=localhost b=192.0.2.2              | loopback address
        a=0.0.0.0 b=192.0.2.2                | cannot reach 'a=0.0.0.0'
        a=192.0.2.256 b=192.0.2.2            | cannot reach
        a=192.0.2.1:65500 b=192.0.2.2        | choose one from 1024
        PAIR --shards 2                      | needs --store
        PAIR --backup backups                | absolute path
        PAIR -Dbelay.node.beta.site=a,b      | is not a name
        PAIR --markets A,A                   | belay.markets
        PAIR -Dbelay.journal.retension.age=1 | belay.journal.retention.age
        """)
    void shouldRefuseBadInputAndWriteNothing(final String arguments, final String message)
    {
        final CommandRun run = init(directory.resolve("new"), arguments.replace("PAIR", PAIR));

        assertEquals(2, run.code(), run::err);
        assertTrue(run.err().contains(message), run::err);
        assertFalse(Files.exists(directory.resolve("new")));
    }

    /** elastisys/compliantkubernetes-apps#16. */
    @ParameterizedTest
    @ValueSource(strings = {"belay.properties", "secret"})
    void shouldNeverOverwriteAFile(final String name) throws IOException
    {
        Files.writeString(directory.resolve(name), "mine");

        assertEquals(6, init(directory, PAIR).code());

        assertEquals("mine", Files.readString(directory.resolve(name)));
        assertArrayEquals(new String[]{name}, directory.toFile().list());
    }

    @Test
    void shouldWriteAnEncryptedPairThatWorksInAnotherDirectory() throws IOException
    {
        assertEquals(0, init(directory.resolve("new"), PAIR + " --backup /mnt/#1\\old").code());
        final Path moved = Files.move(directory.resolve("new"), directory.resolve("a b"));

        final ConfiguredNode node = nodesIn(moved).get(1);

        assertEquals(List.of(), node.warnings());
        assertEquals(moved.resolve("secret"), node.config().link().secretFile());
        assertEquals(1, new SecretFile(node.config().link()).read().secrets().size());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(moved.resolve("secret"))));
        assertEquals("/mnt/#1\\old", node.settings().text("belay.files.cold", null));
        assertTrue(node.config().markets().stream().allMatch((market) -> market.failoverAfterNs() > 0 && !market.degrades()));
    }

    @Test
    void shouldGiveThreeMachinesCoordinatorsAndListTheirPorts()
    {
        final CommandRun run = init(directory, "a=[2001:db8::1] b=[2001:db8::2] --coordinator c=[2001:db8::3] --store risk");

        assertEquals(List.of("a", "b"), nodesIn(directory).stream().map((node) -> node.config().coordinator().name()).toList());
        assertTrue(nodesIn(directory).get(0).config().markets().get(0).degrades());
        assertEquals(1, nodesIn(directory).get(0).config().markets().get(0).wMin());
        assertTrue(run.out().contains("# On b:\n     iif lo accept\n     ct state established,related accept\n" +
            "     icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert, nd-router-advert } accept\n" +
            "     ip6 saddr 2001:db8::1 udp dport { 20123, 20125, 20130, 20132, 20133, " +
            "20134, 20135, 20136, 20126, 20143-20642 } accept\n"), run::out);
    }

    @Test
    void shouldGiveEveryMarketOfThreeNodesAFollowerAndTwoDisks()
    {
        final CommandRun run =
            init(directory, PAIR + " gamma=192.0.2.3 --store risk --shards 2 --files --redis -Dbelay.market.risk-2.owner=gamma");

        assertEquals("", run.err());
        for (final ConfiguredNode node : nodesIn(directory))
        {
            assertEquals(node.name(), node.config().coordinator().name());
            assertTrue(node.config().services().containsAll(List.of("files", "kv", "serve", "redis")), node::name);
            assertEquals(5, node.config().markets().stream().filter((market) ->
                3 == market.memberNodeIds().size() && 2 == market.wMin() && market.degrades() && market.failoverAfterNs() > 0)
                .count());
        }
        assertTrue(run.out().split("# On gamma:", -1)[1].contains("ip saddr 192.0.2.2 udp dport { 20123, 20125,"), run::out);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        -Dbelay.node.gamma.site=west     | no follower at the site of its owner alpha
        -Dbelay.market.followers=none    | because it has no follower
        -Dbelay.market.standby.lost=STOP | cannot replace a dead standby of market 'BTC-USD'
        """)
    void shouldWarnIfNoFollowerWouldReplaceTheStandby(final String setting, final String warning)
    {
        final CommandRun run = init(directory, PAIR + " gamma=192.0.2.3 " + setting);

        assertEquals(0, run.code(), run::err);
        assertTrue(run.err().contains(warning), run::err);
    }

    @ParameterizedTest
    @ValueSource(strings = {"belay.market.followers=none", "belay.market.w.min=1", "belay.node.gamma.site=west"})
    void shouldNoticeMachinesThatDisagreeOnFollowers(final String setting)
    {
        final Path first = directory.resolve("first");
        final Path second = directory.resolve("second");
        init(first, PAIR + " gamma=192.0.2.3");
        init(second, PAIR + " gamma=192.0.2.3 -D" + setting);
        final CommandRun run = CommandRun.of("config", "check", first + "/belay.properties", second + "/belay.properties");

        assertEquals(1, run.code(), run::toString);
        assertTrue(run.out().contains(setting.replaceFirst("=.*", " MUST AGREE")), run::out);
        assertNotEquals(ConfiguredNode.settingDigests(nodesIn(first).get(0).config()),
            ConfiguredNode.settingDigests(nodesIn(second).get(0).config()));
    }

    @Test
    void shouldNoticeAFollowerThatLacksAMarket()
    {
        init(directory.resolve("first"), PAIR + " gamma=192.0.2.3 -Dbelay.node=alpha");
        init(directory.resolve("second"), PAIR + " gamma=192.0.2.3 -Dbelay.node=gamma --markets BTC-USD");
        final CommandRun run =
            CommandRun.of("config", "check", directory + "/first/belay.properties", directory + "/second/belay.properties");

        assertTrue(run.out().contains("belay.markets MUST AGREE"), run::toString);
    }

    @Test
    void shouldQuoteHostNamesInTheFirewallRules()
    {
        final CommandRun run = init(directory, "a=10-0-0-8.invalid b=192.0.2.2");

        assertTrue(run.out().contains("ip saddr \"10-0-0-8.invalid\" udp") && run.out().contains("ip saddr 192.0.2.2 udp"),
            run::toString);
    }

    @Test
    void shouldParseOrRefuseAnyMachine()
    {
        final Random random = new Random(1);
        final List<String> parts = List.of("a", "=", "a=", ":", "[", "]", "::1", "1", "10.0.0.", "99999", "2000", "\n", "#", "é");
        int acceptedCount = 0;
        for (int i = 0; i < 20_000; i++)
        {
            final String text =
                random.ints(1 + random.nextInt(6), 0, parts.size()).mapToObj(parts::get).collect(Collectors.joining());
            try
            {
                assertTrue(Endpoint.isHostAndPort(SiteMachine.parse(text).address(SiteMachine.Port.DASHBOARD)), text);
                acceptedCount++;
            }
            catch (final ConfigException ex)
            {
                assertFalse(ex.getMessage().isEmpty());
            }
        }

        assertTrue(acceptedCount > 10);
    }
}
