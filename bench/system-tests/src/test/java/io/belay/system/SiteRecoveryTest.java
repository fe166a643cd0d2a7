package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.files.cold.ColdDirectory;
import io.belay.files.cold.MarketHistoryFixture;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.journal.JournalFiles;
import io.belay.journal.Markets;
import io.belay.journal.Remembered;
import io.belay.node.NodeRefusedException;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes on directories that {@code belay rebuild} has made of an imperfect cold tier. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SiteRecoveryTest
{
    private final MarketHistoryFixture lost = MarketHistoryFixture.of(BTC, 60);

    @TempDir
    private Path directory;
    private ColdDirectory cold;
    private Cluster cluster;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = new ColdDirectory(directory.resolve("cold"));
        cold.origin(BTC);
        cluster = Cluster.withDriver(directory).withFiles()
            .with(FilesKeys.COLD, cold.toString());
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private CommandRun rebuild(final String option)
    {
        return belay("rebuild", cluster.directoryOf(ALPHA), "--from", cold, "--config", cluster.file(ALPHA),
            "--accept-loss", option);
    }

    private void awaitPlan(final String text)
    {
        final Supplier<CommandRun> plan = () -> belay("rebuild", directory.resolve("none"), "--from", cold, "--dry-run");
        Await.until("the plan has " + text, () -> plan.get().out().contains(text), () -> plan.get() + cluster.log());
    }

    @Test
    void shouldRefuseToStartANodeOnAnUnfinishedRebuild() throws IOException
    {
        ColdDirectory.corrupt(cold.segment(lost, 1, 60));
        expect(3, "unfinished", rebuild("--node-id=1"));

        final String refusal = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA)).getMessage();
        assertTrue(refusal.contains("unfinished rebuild"), refusal);
    }

    @Test
    void shouldRefuseToStartANodeOnARebuildThatWasKilledBeforeItHadAJournal() throws IOException
    {
        Files.createDirectories(cluster.directoryOf(ALPHA).resolve(".rebuilding"));

        final String refusal = assertThrows(NodeRefusedException.class, () -> cluster.start(ALPHA)).getMessage();
        assertTrue(refusal.contains("unfinished rebuild"), refusal);
    }

    @Test
    void shouldServeMarketWithoutItsBeginningAtW2AndBackItUpAgain() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m");
        cold.segment(lost, 33, 60);
        expect(6, "--after-gap", rebuild("--node-id=1"));

        expect(0, "lacks txids 1 to 30", rebuild("--after-gap"));
        expect(0, "", belay("verify", cluster.directoryOf(ALPHA)));
        final Markets rebuilt = JournalFiles.open(cluster.directoryOf(ALPHA).resolve("journal")).replayWithClients();
        assertEquals(Remembered.NEW, rebuilt.get(MarketId.of(BTC)).clients().find(42, 1));
        cluster.startNodes();
        assertEquals(59, cluster.market(BTC).append(ALPHA, 1, 100));
        assertEquals(JournalContent.of(cluster.alpha().directory()).frames(BTC),
            JournalContent.of(cluster.beta().directory()).frames(BTC));
        final Path state = directory.resolve("state");
        expect(1, "replay from txid:31", belay("restore", cluster.beta().directory(), "--market", BTC, "--out", state));
        assertTrue(Files.notExists(state));

        final Child files = cluster.files().startInChild(ALPHA);
        awaitPlan("firstTxid=31 storedTxid=59 ");
        files.kill();
        cluster.market(BTC).operate("handover", ALPHA, "--to", BETA);
        cluster.market(BTC).append(BETA, 16, 900_000);
        cluster.market(BTC).awaitRetired(BETA, 60); // The placeholder holds back no retention.
    }

    @ParameterizedTest
    @ValueSource(strings = {ALPHA, BETA})
    void shouldNotBlameTheConfigurationWhenTheEmptyNodeJoinsARebuiltOne(final String configuredOwner) throws IOException
    {
        cluster.with("belay.market.owner", configuredOwner)
            .with("belay.market.standby", ALPHA.equals(configuredOwner) ? BETA : ALPHA);
        cold.segment(lost, 1, 60);
        expect(0, "", rebuild("--node-id=1"));

        cluster.startNodes();
        cluster.beta().awaitState(BTC, "FOLLOWING");

        final String log = cluster.alpha().err() + cluster.beta().err();
        assertFalse(log.contains("belay.market.owner"), log);
    }

    @Test
    void shouldEndAConflictByRecoveringTheOutrankedHistory() throws IOException
    {
        cold.segment(lost, 1, 60);
        cold.segment(lost.upTo(20).force().to(30), 21, 30);
        expect(6, "competing histories", rebuild("--node-id=1"));

        expect(0, "lastTxid=58 ", rebuild("--history=outranked"));
        cluster.startNodes();
        cluster.files().start(ALPHA);

        awaitPlan("firstTxid=1 storedTxid=" + cluster.market(BTC).append(ALPHA, 2, 100) + " ");
        awaitPlan("state=abandoned txid=26 ");
    }
}
