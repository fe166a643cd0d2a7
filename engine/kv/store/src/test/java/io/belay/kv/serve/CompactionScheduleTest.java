package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShard;
import io.belay.kv.state.Version;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/** Tests when the owner's replica of a format 4 store compacts automatically. */
class CompactionScheduleTest
{
    private static final long HISTORY_MS = TestReplica.HISTORY_MS;

    private final TestReplica replica = new TestReplica();

    @Test
    void shouldKeepAboutOneHistoryAlthoughItRestartsOften()
    {
        for (int i = 0; i < 4 * HISTORY_MS / 500; i++)
        {
            replica.restart();
            replica.put("a", "1");
            replica.run(500);
            final long retainedMs = replica.wallMs() - Hlc.millis(Math.max(TestShard.FIRST_HLC, replica.state.compacted()));
            assertTrue(retainedMs <= HISTORY_MS * 5 / 4 && (0 == replica.state.compacted() || retainedMs >= HISTORY_MS),
                retainedMs + " ms");
        }
    }

    @Test
    void shouldRecognizeAResendForTheWholeHistoryAlthoughTheStoreWasIdleBefore()
    {
        replica.put("a", "0");
        replica.run(HISTORY_MS - 1_000);
        final byte[] add = replica.append(new TestCommand().increment("a", 1));
        replica.run(HISTORY_MS);

        replica.append(add);
        replica.settle();
        assertEquals(ResultCode.DONE, replica.code);
        assertEquals("1", TestCommand.text(replica.store.get(TestCommand.bytes("a"), replica.state.clock()))
            .substring(Version.HEAD_LENGTH));

        replica.run(HISTORY_MS / 4);
        replica.append(add);
        replica.settle();
        assertEquals(ResultCode.COMPACTED, replica.code);
    }

    @Test
    void shouldApplyTheResendOfALostCommandWithinTheHistory()
    {
        replica.put("a", "0");
        replica.run(3 * HISTORY_MS);
        final byte[] lost = TestCommand.putting("a", "1").transaction(999, replica.state.clock(), 0);
        replica.put("b", "");
        replica.run(HISTORY_MS);

        replica.append(lost);
        replica.settle();
        assertEquals(ResultCode.DONE, replica.code);
    }

    @Test
    void shouldAppendNothingWhilePinnedAndCompactOncePinExpires()
    {
        final long pinned = replica.put("a", "1");
        replica.put("a", "2");
        replica.append(TestCommand.pin(1, pinned, 3 * HISTORY_MS));
        replica.run(2 * HISTORY_MS);
        final long txid = replica.state.txid();
        replica.run(HISTORY_MS - 100);
        assertEquals(txid, replica.state.txid());
        assertTrue(replica.state.compacted() < pinned);

        replica.run(1_000);
        assertEquals(List.of(0L, replica.state.liveBytes()), List.of(replica.state.pinCount(), replica.state.used()));
    }

    @Test
    void shouldExpireABacklogWithoutPausesAndCompactItsTombstones()
    {
        IntStream.range(0, 5_000).forEach((i) -> replica.append(new TestCommand().put("k" + i, "", 1_000)));
        replica.run(1_050);
        assertEquals(0, replica.state.liveBytes());

        replica.run(HISTORY_MS * 5 / 4);
        assertEquals(0, replica.state.used());
    }
}
