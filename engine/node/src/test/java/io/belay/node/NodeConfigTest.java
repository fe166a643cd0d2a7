package io.belay.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;

import io.belay.journal.JournalConfig;
import io.belay.replication.MarketDefinition;
import io.belay.sbe.wal.Alone;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigTest
{
    private static String refusal(final ConfigText config)
    {
        return assertThrows(ConfigException.class, config::read).getMessage();
    }

    @Test
    void shouldRefuseWhenNoNodeIsConfigured()
    {
        final ConfigText config = new ConfigText()
            .without("belay.node.alpha.id").without("belay.node.alpha.endpoint")
            .without("belay.node.beta.id").without("belay.node.beta.endpoint");
        assertEquals("no node is configured: set belay.node.<name>.id and belay.node.<name>.endpoint", refusal(config));
    }

    @Test
    void shouldRejectMissingLocalNodeName()
    {
        assertEquals("'belay.node' is not set; it has no default", refusal(new ConfigText().without("belay.node")));
        assertEquals("'belay.node=gamma' (properties) is not one of the configured nodes: alpha, beta",
            refusal(new ConfigText().with("belay.node", "gamma")));
    }

    @Test
    void shouldRejectIncompleteNodeDefinition()
    {
        assertEquals("'belay.node.beta.id' is not set; it has no default",
            refusal(new ConfigText().without("belay.node.beta.id")));
        assertEquals("'belay.node.beta.endpoint' is not set; it has no default",
            refusal(new ConfigText().without("belay.node.beta.endpoint")));
    }

    @Test
    void shouldRefuseWhenTwoNodesShareAnIdOrAnEndpoint()
    {
        assertEquals("'belay.node.beta.id=1' (properties) is also the id of node alpha",
            refusal(new ConfigText().with("belay.node.beta.id", "1")));
        assertEquals("'belay.node.beta.endpoint=localhost:9001' (properties) is also the endpoint of node alpha",
            refusal(new ConfigText().with("belay.node.beta.endpoint", "localhost:9001")));
    }

    /** The journal stops at its reserve, and then only a new snapshot lets retention delete files. */
    @Test
    void shouldLetASnapshotUseTheJournalsReserveOnlyWithRetention()
    {
        final long reserveBytes = JournalConfig.RESERVE_BYTES_DEFAULT;

        assertTrue(new ConfigText().read().snapshots().reserveBytes() > reserveBytes);
        assertTrue(new ConfigText().with("belay.journal.retention.bytes", "1g").read().snapshots().reserveBytes() < reserveBytes);
        assertTrue(new ConfigText().with("belay.journal.retention.age", "1h").read().snapshots().reserveBytes() < reserveBytes);
    }

    /** Otherwise any client that may append could reach the replication streams. */
    @Test
    void shouldRejectInvalidOrDuplicateClientEndpoint()
    {
        assertEquals("'belay.node.beta.clients=9003' (properties) is not host:port with a port from 1 to 65535",
            refusal(new ConfigText().with("belay.node.beta.clients", "9003")));
        assertEquals("'belay.node.beta.clients=localhost:9002' (properties) is also the value of belay.node.beta.endpoint",
            refusal(new ConfigText().with("belay.node.beta.clients", "localhost:9002")));
        assertEquals("'belay.node.alpha.clients=localhost:9003' (properties) is also the value of belay.node.beta.clients",
            refusal(new ConfigText()
                .with("belay.node.alpha.clients", "localhost:9003").with("belay.node.beta.clients", "localhost:9003")));
        assertEquals("'belay.node.gamma.id' is not set; it has no default",
            refusal(new ConfigText().with("belay.node.gamma.clients", "localhost:9003")));
    }

    @ParameterizedTest
    @CsvSource({"localhost", ":9001", "a b:9001", "localhost:port", "localhost:0",
        "localhost:65536", "localhost:99999"})
    void shouldRefuseAnEndpointWhenItIsNotHostAndPort(final String endpoint)
    {
        assertEquals("'belay.node.beta.endpoint=" + endpoint + "' (properties) is not host:port with a port from 1 to " +
            "65535", refusal(new ConfigText().with("belay.node.beta.endpoint", endpoint)));
    }

    @ParameterizedTest
    @CsvSource({
        "belay.node.beta.id,0,between 1 and 65534",
        "belay.node.beta.id,65535,between 1 and 65534",
        "belay.node.beta.id,two,whole number",
        "belay.market.w,3,between 1 and 2",
        "belay.market.w,0,between 1 and 2",
        "belay.client.window,1000,power of two",
        "belay.client.window,131072,between 1 and 65536",
        "belay.market.window,8,between 16 and 1048576",
        "belay.market.window,17,power of two",
        "belay.wal.term.length,3m,power of two",
        "belay.wal.term.length,32k,between 64k",
        "belay.wal.mtu,1000,between 1024 and 65504",
        "belay.wal.mtu,1500,multiple of 32",
        "belay.frame.length.max,1025k,between 1 and 1m",
        "belay.frame.length.max,0,between 1 and 1m",
        "belay.driver.timeout,1ms,between 100ms and",
        "belay.driver.timeout,999ms,less than the media driver's heartbeat interval of 1s",
        "aeron.timer.interval,quick,should end with",
        "belay.frame.length.max,-1,size",
        "belay.journal.cycle.length,1m,between 4m",
        "belay.journal.cycle.length,5000000,multiple of 4096",
        "belay.journal.retention.bytes,-1,size",
        "belay.journal.retention.bytes,1,less than one file",
        "belay.journal.retention.bytes,63m,less than one file",
        "belay.readers.keep.bytes,-1,size",
        "belay.readers.keep.bytes,63m,less than one file",
        "belay.journal.retention.age,1y,number with a unit",
        "belay.journal.retention.age,1,number with a unit",
        "belay.journal.retention.age,1us,less than 1ms; use 0 for no age limit",
        "belay.replica.timeout,5,number with a unit",
        "belay.heartbeat.interval,0ms,between 1ms and",
        "belay.replica.timeout,150ms,two heartbeat intervals of 100ms",
        "belay.threading,both,not one of dedicated",
        "belay.idle.strategy,sleep,not one of adaptive",
        "belay.driver.profile,fast,not one of dev",
        "belay.driver.embedded,maybe,neither true nor false"})
    void shouldReportKeyAndReasonForInvalidValue(final String key, final String value, final String reason)
    {
        final String message = refusal(new ConfigText().with(key, value));
        assertTrue(message.startsWith("'" + key + "=" + value + "' (properties) "), message);
        assertTrue(message.contains(reason), message);
    }

    @Test
    void shouldRefuseAStreamThatTheLongestFrameDoesNotFit()
    {
        assertEquals("'belay.frame.length.max=1m' (default) does not fit into a WAL message, which is limited to an eighth of " +
            "belay.wal.term.length=1m; a term length of 2m is enough for any frame",
            refusal(new ConfigText().with("belay.wal.term.length", "1m")));
    }

    @Test
    void shouldRefuseDatagramsThatTheStreamDoesNotFit()
    {
        assertEquals("'belay.wal.mtu=16384' (properties) is more than an eighth of belay.wal.term.length=64k",
            refusal(new ConfigText().with("belay.wal.mtu", "16384").with("belay.wal.term.length", "64k")
                .with("belay.frame.length.max", "4k")));
    }

    @Test
    void shouldRejectOverlongNodeName()
    {
        for (final int length : new int[]{65, 100_000})
        {
            assertEquals("'belay.node." + "n".repeat(64) + "….…': a node name must consist of 1 to 64 letters, digits or ._-",
                refusal(new ConfigText().with("belay.node." + "n".repeat(length) + ".id", "3")));
        }
    }

    @Test
    void shouldRefuseWhenThereIsNoMarket()
    {
        assertEquals("'belay.markets' is not set; it has no default",
            refusal(new ConfigText().without("belay.markets")));
        final String message = refusal(new ConfigText().with("belay.markets", "A,,B"));
        assertTrue(message.startsWith("'belay.markets=A,,B' (properties) is invalid: market name ''"), message);
    }

    @Test
    void shouldAcceptTrailingCommaInMarketList()
    {
        assertEquals(2, new ConfigText().with("belay.markets", "A, B ,").read().markets().size());
    }

    @Test
    void shouldAcceptShortDriverTimeoutWithShortTimerInterval()
    {
        assertEquals(300_000_000, new ConfigText()
            .with("belay.driver.timeout", "300ms").with("aeron.timer.interval", "100ms").read().driverTimeoutNs());
    }

    @Test
    void shouldWarnWhenDriverProfileHasNoEffect()
    {
        final Settings settings = new ConfigText().with("belay.driver.profile", "low-latency").settings();
        NodeConfig.from(settings);
        assertEquals(1, settings.warnings().size());
        assertTrue(settings.warnings().get(0).contains("has no effect"), settings.warnings()::toString);
    }

    /** Earlier releases accept such a file, so it must not be an error. */
    @Test
    void shouldWarnThatStandbyLossPolicyHasNoEffectAtW1()
    {
        final Settings settings = new ConfigText()
            .with("belay.market.BTC-USD.w", "1").with("belay.market.BTC-USD.standby.lost", "DEGRADE").settings();
        NodeConfig.from(settings);
        assertEquals(List.of("'belay.market.BTC-USD.standby.lost=DEGRADE' (properties) has no effect: market 'BTC-USD' has W=1 " +
            "and no standby"), settings.warnings());
    }

    @Test
    void shouldRejectDegradeSettingWithStopPolicy()
    {
        assertEquals("'belay.market.degrade.after=7s' (properties) is set, but market 'BTC-USD' stops when its standby is " +
            "lost: set standby.lost=DEGRADE too, or neither",
            refusal(new ConfigText().with("belay.market.degrade.after", "7s")));
    }

    @Test
    void shouldRejectAutomaticFailoverWhenOwnerMayRunDegraded()
    {
        assertEquals("'belay.market.failover.after=1s' (properties) is set, but the owner of market 'BTC-USD' may run " +
            "degraded, so its standby may not take over: set belay.market.standby.lost=STOP, or remove this setting",
            refusal(new ConfigText()
                .with("belay.market.failover.after", "1s").with("belay.market.standby.lost", "DEGRADE")));
    }

    @Test
    void shouldRejectArbiterPolicyWhenCoordinatorsAreMissingOrHaveNothingToDecide()
    {
        final ConfigText text = new ConfigText().with("belay.market.standby.lost", "ARBITER");
        assertEquals("'belay.market.standby.lost=ARBITER' (properties) requires coordinators to decide which node may run " +
            "degraded, but none are configured: set belay.coordination.members", refusal(text));
        assertEquals("'belay.coordination.members=c1@a:1,c2@b:1' (properties) names 2 members; a coordinator cluster needs 1, " +
            "3 or 5: decisions require a majority, so an even number tolerates no more failures than the odd number below it",
            refusal(text.with("belay.coordination.members", "c1@a:1,c2@b:1")));
        assertEquals("'belay.market.failover.after=0ns' (properties) disables automatic failover for market 'BTC-USD', so the " +
            "coordinators have nothing to decide: remove this setting, or set belay.market.standby.lost=DEGRADE",
            refusal(text.with("belay.coordination.members", "c1@a:1").with("belay.market.failover.after", "0s")));
    }

    /** Both would start, but the coordinator would receive nothing. That would go unnoticed until another coordinator failed. */
    @Test
    void shouldRefuseAPortThatACoordinatorUses()
    {
        final ConfigText text = new ConfigText().with("belay.coordination.members", "c1@localhost:8997");
        assertEquals("'belay.node.alpha.endpoint=localhost:9001' (properties) is a port of coordinator c1@localhost:8997, " +
            "which uses 5 consecutive ports: choose another port", refusal(text));
        assertEquals("'belay.node.beta.clients=localhost:9007' (properties) is a port of coordinator c1@localhost:9003, " +
            "which uses 5 consecutive ports: choose another port",
            refusal(text
                .with("belay.coordination.members", "c1@localhost:9003").with("belay.node.beta.clients", "localhost:9007")));
        assertTrue(refusal(text.with("belay.node.beta.clients", "127.0.0.1:9007")).contains("is a port of coordinator c1"));
        text.with("belay.node.beta.clients", "localhost:9008").read();
    }

    @Test
    void shouldRunACoordinatorOnlyWhereOneIsNamedForThisNode()
    {
        final ConfigText text = new ConfigText().with("belay.coordination.member", "c2");
        assertEquals("'belay.coordination.members' is not set; it has no default", refusal(text));
        text.with("belay.coordination.members", "c1@a:1");
        assertEquals("'belay.coordination.member=c2' (properties) is not one of the configured coordinators: c1", refusal(text));

        final CoordinatorConfig inside = text.with("belay.coordination.member", "c1").read().coordinator();
        assertEquals("c1", inside.name());
        assertEquals(Path.of("alpha-dir", "coordinator"), inside.directory());
        text.with("belay.coordination.directory", "c1-dir");
        assertEquals(Path.of("c1-dir"), text.read().coordinator().directory());
        assertNull(text.without("belay.coordination.member").read().coordinator(), "the directory is another process's");
    }

    @Test
    void shouldLetEitherNodeRunDegradedWithCoordinators()
    {
        final MarketDefinition market = new ConfigText()
            .with("belay.market.standby.lost", "arbiter").with("belay.coordination.members", "c1@a:1").read().markets().get(0);
        assertEquals(Alone.ARBITER, market.alone());
        assertEquals(500_000_000, market.failoverAfterNs());
        assertEquals(5_000_000_000L, market.degradeAfterNs());
        assertEquals(600_000_000_000L, market.replaceAfterNs());
    }

    @Test
    void shouldRejectFailoverTimeoutBelowThreeHeartbeats()
    {
        assertEquals("'belay.market.failover.after=200ms' (properties) is less than three heartbeat intervals of 100ms; use 0 " +
            "to disable automatic failover", refusal(new ConfigText().with("belay.market.failover.after", "200ms")));
    }

    /** The listing includes every default, and the defaults must be consistent with each other. */
    @ParameterizedTest
    @ValueSource(strings = {
        "",
        "belay.driver.profile=frugal belay.driver.embedded=True aeron.term.buffer.length=8m",
        "belay.market.w=1 belay.market.standby=none",
        "belay.markets=A,B,C belay.market.A.w=1 belay.market.B.standby.lost=DEGRADE belay.market.B.degrade.after=7s",
        "belay.markets=A,B, belay.market.standby.lost=DEGRADE belay.market.A.standby.lost=STOP",
        "belay.markets=A,B belay.market.failover.after=1s belay.market.A.failover.after=0s",
        "belay.markets=A,B belay.market.A.replace.after=48h belay.node.gamma.id=3 belay.node.gamma.endpoint=c:1",
        "belay.coordination.members=c1@a:1 belay.market.standby.lost=ARBITER belay.coordination.member=c1",
        "belay.dir=/data/disk\\ belay.journal.retention.age=2h belay.journal.write.mode=queue"})
    void shouldRoundTripThroughSettingsListing(final String changes, @TempDir final Path folder) throws IOException
    {
        final ConfigText text = new ConfigText();
        for (final String change : changes.isEmpty() ? new String[0] : changes.split(" ", -1))
        {
            text.with(change.split("=", -1)[0], change.split("=", -1)[1]);
        }

        final Settings settings = text.settings();
        final NodeConfig config = NodeConfig.from(settings);
        final Path listed = Files.write(folder.resolve("listed.properties"), settings.listing());
        final Settings again = Settings.load(List.of(listed), Map.of(), new Properties());

        assertEquals(config, NodeConfig.from(again));
        assertEquals(List.of(), again.warnings());
        assertEquals(settings.listing().stream().map((line) -> line.replaceAll(" +# .*", "")).toList(),
            again.listing().stream().map((line) -> line.replaceAll(" +# .*", "")).toList());
    }

    @Test
    void shouldRefuseTwoMarketsOfOneName()
    {
        assertEquals("'belay.markets=A, B ,A' (properties) is invalid: market 'A' is named twice",
            refusal(new ConfigText().with("belay.markets", "A, B ,A")));
    }

    @Test
    void shouldRefuseKeysOfAMarketThatIsNotListed()
    {
        assertEquals("'belay.market.ETH-USD.owner' is set, but 'ETH-USD' is not in belay.markets",
            refusal(new ConfigText().with("belay.market.ETH-USD.owner", "alpha")));
    }

    @Test
    void shouldRefuseAMarketWhoseNodesAreUnknownOrTheSame()
    {
        assertEquals("'belay.market.owner=gamma' (properties) is not one of the configured nodes: alpha, beta",
            refusal(new ConfigText().with("belay.market.owner", "gamma")));
        assertEquals("'belay.market.standby=gamma' (properties) is not one of the configured nodes: alpha, beta",
            refusal(new ConfigText().with("belay.market.standby", "gamma")));
        assertEquals("'belay.market.standby=alpha' (properties) is also the owner of market 'BTC-USD'",
            refusal(new ConfigText().with("belay.market.standby", "alpha")));
        assertEquals("'belay.market.owner' is not set; it has no default",
            refusal(new ConfigText().without("belay.market.owner")));
    }

    @Test
    void shouldRejectStandbyInconsistentWithW()
    {
        assertEquals("'belay.market.standby' is not set, but market 'BTC-USD' has W=2",
            refusal(new ConfigText().without("belay.market.standby")));
        assertEquals("'belay.market.standby=beta' (properties) names a standby, but market 'BTC-USD' has W=1; set it to " +
            "'none', or remove it", refusal(new ConfigText().with("belay.market.w", "1")));
    }

    @Test
    void shouldLetW1MarketOptOutOfDefaultStandby()
    {
        final NodeConfig config = new ConfigText().with("belay.market.BTC-USD.w", "1").read();
        assertEquals(1, config.markets().get(0).w());
        assertEquals(0, config.markets().get(0).standbyNodeId());
        assertEquals(1, new ConfigText().with("belay.market.w", "1").with("belay.market.standby", "none")
            .read().markets().get(0).w());
    }

    @ParameterizedTest
    @CsvSource({
        "belay.market.ownr,belay.market.owner",
        "belay.market.BTC-USD.stanby,belay.market.BTC-USD.standby",
        "belay.jornal.cycle.length,belay.journal.cycle.length",
        "belay.dirr,belay.dir"})
    void shouldSuggestTheRightKeyWhenOneIsMisspelt(final String key, final String suggestion)
    {
        assertEquals("unknown key '" + key + "' (properties); did you mean '" + suggestion + "'?",
            refusal(new ConfigText().with(key, "alpha")));
    }

    @Test
    void shouldAcceptEveryAllowedFrameLength()
    {
        // Every accepted value must fit the journal and the streams. Otherwise the node would fail with a stack trace.
        for (final String length : new String[]{"1", "64k", "1m"})
        {
            final NodeConfig config = new ConfigText()
                .with("belay.frame.length.max", length)
                .with("belay.journal.cycle.length", "4m")
                .read();
            assertEquals(4 << 20, config.journal().cycleBytes());
            assertTrue(config.journal().entryBytesMax() > config.frameLengthMax());
        }
    }

    private static ConfigText threeNodes()
    {
        return new ConfigText().with("belay.node.gamma.id", "3").with("belay.node.gamma.endpoint", "localhost:9003");
    }

    @Test
    void shouldHaveNeitherFollowersNorAMinimumWByDefault()
    {
        final MarketDefinition market = threeNodes().read().markets().get(0);
        assertEquals(List.of(), market.memberNodeIds());
        assertEquals(1, market.wMin());
    }

    @Test
    void shouldApplyOneListOfFollowersToMarketsWithDifferentPlacements()
    {
        final NodeConfig config = threeNodes().with("belay.markets", "A,B,C,D")
            .with("belay.market.followers", "alpha, beta, gamma").with("belay.market.w.min", "2")
            .with("belay.market.B.owner", "gamma")
            .with("belay.market.C.followers", "none").with("belay.market.C.w.min", "1")
            .with("belay.market.D.w", "1").with("belay.market.D.standby", "")
            .with("belay.node.gamma.site", "east").read();

        assertEquals(List.of(List.of(1, 2, 3), List.of(3, 2, 1), List.of(), List.of()),
            config.markets().stream().map(MarketDefinition::memberNodeIds).toList());
        assertEquals(List.of(2, 2, 1, 1), config.markets().stream().map(MarketDefinition::wMin).toList());
        assertEquals("", config.self().site());
        assertEquals("east", config.nodes().get("gamma").site());
    }

    @Test
    void shouldWarnThatAMinimumWOfTwoStopsAPair()
    {
        final Settings settings = new ConfigText().with("belay.market.w.min", "2").settings();
        assertEquals(2, NodeConfig.from(settings).markets().get(0).wMin());
        assertEquals(List.of("'belay.market.w.min=2' (properties) stops market 'BTC-USD' whenever its owner or its standby is " +
            "down, even for a restart, because it has no follower: add a third node to belay.market.followers, or set w.min=1"),
            settings.warnings());
    }

    @ParameterizedTest
    @CsvSource({
        "dublin, Dublin, 1", "dublin, dubln, 1", "dublin, dublinn, 1", "dublin, dubiln, 1", "dublin, dublim, 1", "dc-1, DC1, 1",
        "dublin, dublin, 0", "east, west, 0", "dc1, dc2, 0", "siteA, siteB, 0", "eu-west-1a, eu-west-1b, 0", "lhr, lhs, 0"})
    void shouldWarnOfAMisspeltSite(final String site, final String otherSite, final int count)
    {
        final Settings settings = threeNodes().with("belay.node.alpha.site", site).with("belay.node.beta.site", site)
            .with("belay.node.gamma.site", otherSite).settings();
        NodeConfig.from(settings);
        assertEquals(count, settings.warnings().size(), settings.warnings()::toString);
        settings.warnings().forEach((warning) -> assertTrue(warning.contains("resembles the site '" + site + "'"), warning));
    }

    @ParameterizedTest
    @CsvSource({"alpha", "beta"})
    void shouldWarnOnceIfTheReplicasAreAtDifferentSites(final String node)
    {
        final Settings settings = threeNodes().with("belay.markets", "A,B").with("belay.node." + node + ".site", "x").settings();
        NodeConfig.from(settings);
        assertEquals(1, settings.warnings().size(), settings.warnings()::toString);
        assertTrue(settings.warnings().get(0).contains("its standby beta at different sites"), settings.warnings()::toString);
    }

    @Test
    void shouldWarnIfTheFollowersAreOnlyTheReplicas()
    {
        final Settings settings = new ConfigText().with("belay.market.followers", "beta").settings();
        assertEquals(List.of(), NodeConfig.from(settings).markets().get(0).memberNodeIds());
        assertTrue(settings.warnings().get(0).contains("it names only the owner or the standby"), settings.warnings()::toString);
    }

    @Test
    void shouldRefuseAnUnknownFollowerAndAMinimumWThatCannotBeMet()
    {
        assertEquals("'belay.market.followers=delta' (properties) names 'delta', which is not one of the configured nodes: " +
            "alpha, beta, gamma", refusal(threeNodes().with("belay.market.followers", "delta")));
        assertTrue(refusal(threeNodes().with("belay.market.w.min", "3")).contains("belay.market.w.min"));
        assertTrue(refusal(new ConfigText().without("belay.market.standby").with("belay.market.w", "1")
            .with("belay.market.w.min", "2")).contains("cannot be met, because market 'BTC-USD' has W=1"));
    }

    @Test
    void shouldPreferPerMarketKeys()
    {
        final NodeConfig config = new ConfigText()
            .with("belay.markets", "A, B, C")
            .with("belay.market.B.owner", "beta")
            .with("belay.market.B.standby", "alpha")
            .with("belay.market.C.w", "1")
            .with("belay.market.C.standby", "")
            .read();

        assertEquals(List.of(
            new MarketDefinition("A", MarketId.of("A"), 1, 2, 2),
            new MarketDefinition("B", MarketId.of("B"), 2, 1, 2),
            new MarketDefinition("C", MarketId.of("C"), 1, 0, 1)), config.markets());
    }

    @Test
    void shouldDefaultToOneBlockingThreadWhenFrugal()
    {
        final ConfigText frugal = new ConfigText().with("belay.driver.profile", "frugal");
        assertEquals(NodeConfig.Threading.SHARED, frugal.read().threading());
        assertEquals(NodeConfig.Idle.WAKE, frugal.read().idle());
        assertEquals(NodeConfig.Idle.YIELD, frugal.with("belay.idle.strategy", "yield").read().idle());
        assertEquals(NodeConfig.Threading.DEDICATED, frugal.with("belay.threading", "dedicated").read().threading());
    }

    @Test
    void shouldHaveTheDefaultsThatAreDocumented()
    {
        final NodeConfig config =
            new ConfigText().with("aeron.dir", "/dev/shm/x").with("belay.driver.profile", "dev").read();
        assertEquals(new NodeConfig.NodeAddress("alpha", 1, "localhost:9001"), config.self());
        assertEquals(1 << 20, config.frameLengthMax());
        assertEquals(2 << 20, config.walTermBytes());
        assertEquals(64 << 20, config.cycleBytes());
        assertEquals(NodeConfig.Threading.DEDICATED, config.threading());
        assertEquals(NodeConfig.Idle.ADAPTIVE, config.idle());
        assertEquals(Map.of("aeron.dir", "/dev/shm/x"), config.aeron());
    }

    @Test
    void shouldKnowTheFirstShardOfEachStoreThatHasSeveralMarkets()
    {
        assertEquals(Map.of("a", "b", "b", "b"), new ConfigText().with("belay.markets", "a,b,c")
            .with("belay.kv.first.markets", "b,a").with("belay.kv.second.markets", "c").read().firstShards());
    }

    @Test
    void shouldEnableLeaseReadsForTheMarketOfEachStoreUnlessTheyAreDisabled()
    {
        assertEquals(Map.of(), new ConfigText().read().leaseReads());

        final ConfigText config = new ConfigText().with("belay.markets", "BTC-USD,a,b")
            .with("belay.kv.first.markets", "a").with("belay.kv.second.markets", "b");
        assertEquals(Map.of("a", true, "b", false), config.with("belay.kv.second.lease.reads", "false").read().leaseReads());
        assertTrue(refusal(config.with("belay.kv.second.lease.reads", "maybe")).contains("belay.kv.second.lease.reads"));
        assertTrue(refusal(new ConfigText().with("belay.kv.third.lease.reads", "true")).contains("belay.kv.third.markets"));
    }
}
