package io.belay.kv.serve;

import static io.belay.kv.state.TestCommand.putting;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.serve.TestClient.Routing;
import io.belay.kv.state.TestCommand;
import io.belay.kv.state.TestShardFrames;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests which reads a replica holds back for a writer that has met shared locks, and for how long. */
class LockWaitersTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient reader = replica.connectRouting();

    private boolean isServed(final ReadKind kind, final String from, final String to, final ReadMode mode)
    {
        reader.send(TestPage.read(kind, from, to).mode(mode), Routing.KEYS);
        return 1 == reader.takePages().size();
    }

    private boolean isServed(final String key)
    {
        return isServed(ReadKind.GET, key, "", ReadMode.APPLIED);
    }

    @Test
    void shouldHoldBackOnlyTheReadsThatMayLeadToLocksOnTheWritersKey()
    {
        replica.follower.hasLease = true;
        final CommandId id = replica.lock(new TestCommand().add(OpKind.READ_RANGE, "a", "z", 0));
        replica.put("m", "1");

        assertEquals(List.of(false, false, true, true, true), List.of(
            isServed("m"), isServed(ReadKind.SCAN, "a", "", ReadMode.APPLIED), isServed("n"),
            isServed(ReadKind.SCAN, "a", "m", ReadMode.APPLIED), isServed(ReadKind.GET, "m", "", ReadMode.CURRENT)));

        replica.apply(TestShardFrames.resolve(id, 0));
        assertEquals(List.of(), reader.takePages(), "the writer has not had its turn");
        replica.put("m", "1");
        assertEquals(List.of(List.of("m"), List.of("m")), reader.takePages().stream().map(TestPage::keys).toList());
    }

    /** A writer needs several keys in turn, and must not lose the first while it waits for the second. */
    @Test
    void shouldRememberEachKeyThatAWriterHasWaitedFor()
    {
        final CommandId first = replica.lock(new TestCommand().expect("a", 0));
        replica.lock(new TestCommand().expect("m", 0));
        final TestCommand write = putting("a", "1").add(OpKind.DELETE_RANGE, "k", "p", 0);
        replica.apply(write);
        replica.apply(TestShardFrames.resolve(first, 0));
        replica.apply(write);

        assertEquals(List.of(false, false, true), List.of(isServed("a"), isServed("o"), isServed("p")));
    }

    @Test
    void shouldForgetAWriterThatHasGivenUp()
    {
        replica.lock(new TestCommand().expect("m", 0));
        replica.put("m", "1");
        assertFalse(isServed("m"));

        replica.run(100);

        assertEquals(1, reader.takePages().size());
        assertTrue(isServed("m"));
    }

    @Test
    void shouldServeReadsWhileAWriterWaitsForALockWhosePrimaryIsDown()
    {
        replica.lock(new TestCommand().expect("m", 0));
        for (int i = 0; i <= 5; i++)
        {
            replica.put("m", "1");
            replica.run(50);
        }

        assertTrue(isServed("m"));
    }

    @Test
    void shouldServeReadsOfAReservedKeyButRejectItsWrites()
    {
        replica.follower.hasLease = true;
        final long start = replica.put("m", "1");
        replica.apply(TestShardFrames.prepare(new CommandId(start, StoreFormat.FIRST_RESERVATION_SEQUENCE),
            new TestCommand().add(OpKind.DELETE, "m", "", 0), start));
        replica.put("m", "2");

        for (final ReadMode mode : List.of(ReadMode.APPLIED, ReadMode.CURRENT))
        {
            reader.send(TestPage.read(ReadKind.GET, "m", "").mode(mode), Routing.KEYS);
            assertEquals("1", reader.takePage().items().get(0).getValue());
        }
    }
}
