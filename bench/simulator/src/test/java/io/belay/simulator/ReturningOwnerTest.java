package io.belay.simulator;

import static io.belay.simulator.FollowerWorlds.play;
import static io.belay.simulator.SimFollowerScript.LONG_NS;
import static io.belay.simulator.SimFollowerScript.SWAP_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;

import io.belay.sbe.client.Command;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A former owner returns with uncommitted frames, whose txids reach those of its successor's snapshot. Retention has deleted
 * the entries at which the two logs differ. A short tail ends before the last deleted position, and a long one after it.
 */
class ReturningOwnerTest
{
    private static final int SUCCESSOR_FRAME_COUNT = 2;

    @ParameterizedTest
    @CsvSource({"SNAPSHOTS,2", "SNAPSHOTS,14", "STREAMS,2", "STREAMS,14"})
    void shouldRejoinAsStandby(final Mix mix, final int tailLength)
    {
        play(mix, (s) ->
        {
            replaceOwnerWithTail(s, tailLength);
            appendAndDelete(s, tailLength);
            s.start(s.alpha);
            s.connect(s.beta, 0).command(Command.ASSIGN, s.market.definition, s.alpha, false);

            s.awaitPair(s.beta, s.alpha, LONG_NS);
            assertNoRequestForSnapshot(s);
        });
    }

    @ParameterizedTest
    @CsvSource({"FOLLOWERS_SNAPSHOTS,2", "FOLLOWERS_SNAPSHOTS,14", "FOLLOWERS_STREAMS,2", "FOLLOWERS_STREAMS,14"})
    void shouldRejoinAsFollower(final Mix mix, final int tailLength)
    {
        play(mix, (s) ->
        {
            replaceOwnerWithTail(s, tailLength);
            s.awaitPair(s.beta, s.gamma, LONG_NS);
            appendAndDelete(s, tailLength);
            s.start(s.alpha);

            s.awaitFollowing(s.alpha);
            assertNoRequestForSnapshot(s);
        });
    }

    private static void replaceOwnerWithTail(final SimFollowerScript s, final int length)
    {
        final long txid = s.history(s.alpha).lastTxid();
        final List<SimClient> clients = List.of(s.connect(s.alpha, 0), s.connect(s.alpha, 0)); // One has too small a window.
        s.world.network().cut(SimWorld.ALPHA, SimWorld.BETA, true);
        IntStream.range(0, length).forEach((i) -> clients.get(i % 2).append(s.marketId));
        s.await("the tail is fsynced", SWAP_NS, () -> txid + length <= s.alpha.replicas.get(s.marketId).durableTxid());
        s.world.kill(s.alpha);
        s.world.network().walLanes().forEach((lane) -> lane.loseTail(Integer.MAX_VALUE));
        s.heal();
        s.run(SWAP_NS);
        s.connect(s.beta, 0).command(Command.PROMOTE, s.market.definition, s.beta, false);
        s.await("the standby is promoted", LONG_NS, () -> s.isLive(s.beta));
    }

    private static void appendAndDelete(final SimFollowerScript s, final int tailLength)
    {
        s.append(s.beta, SUCCESSOR_FRAME_COUNT);
        if (s.world.mix().hasPlainStreams())
        {
            s.world.passChecked(SimNode.REPLICA_TIMEOUT_NS);
        }
        else
        {
            s.storeSnapshot(s.beta);
        }

        s.deleteEntries(s.beta);
        final long overhang = s.history(s.alpha).lastPosition() - (s.history(s.beta).lastPosition() - 1);
        assertEquals(tailLength > SUCCESSOR_FRAME_COUNT, overhang >= 0, () -> "entries after the last deleted one: " + overhang);
    }

    private static void assertNoRequestForSnapshot(final SimFollowerScript s)
    {
        assertEquals(List.of(), s.world.errors().stream().filter((error) -> error.contains("store a snapshot there")).toList());
    }
}
