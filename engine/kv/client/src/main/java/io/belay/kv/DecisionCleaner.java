package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes a primary's decisions once no secondary needs them. A transaction is prepared before it is decided. If a secondary's
 * current list of locks, read after the decision, lacks the transaction, then that secondary has resolved it.
 */
final class DecisionCleaner
{
    private static final byte[] NONE = {};
    private static final int DECISIONS_MAX = 4096;
    /** The decisions of a secondary that does not respond within this time are left for a later round. */
    private static final long SECONDARY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    /** More than the length of a KvForget without its ids. */
    private static final int FRAME_HEAD_BYTES = 64;

    private final ShardRouter router;
    private final ShardConnection primary;
    private final Map<String, Inspection> lockLists = new TreeMap<>();
    private Inspection decisions;
    private byte[] resume = NONE;
    private long queriedNs;

    DecisionCleaner(final ShardRouter router, final ShardConnection primary)
    {
        this.router = router;
        this.primary = primary;
    }

    /** Begins a round, unless one is in progress. */
    void begin()
    {
        if (null == decisions && primary.pendingCommands.isEmpty())
        {
            decisions = new Inspection(primary, ReadSubject.DECISIONS, ReadMode.APPLIED, resume, DECISIONS_MAX);
        }
    }

    void poll(final long nowNs)
    {
        if (null == decisions || !decisions.isDone())
        {
            return;
        }

        if (lockLists.isEmpty())
        {
            queriedNs = nowNs;
            decisions.items().stream().flatMap(DecisionCleaner::secondariesOf).distinct().forEach(
                (name) -> lockLists.put(name, new Inspection(router.shard(name), ReadSubject.LOCKS, ReadMode.CURRENT)));
        }

        if ((lockLists.values().stream().allMatch(Inspection::isDone) && primary.connect(nowNs)) ||
            nowNs - queriedNs >= SECONDARY_TIMEOUT_NS)
        {
            forgetResolved(nowNs);
            resume = decisions.resume();
            decisions = null;
            lockLists.values().forEach(Inspection::cancel);
            lockLists.clear();
        }
    }

    private static Stream<String> secondariesOf(final Item decision)
    {
        return new String(decision.value(), Long.BYTES, decision.value().length - Long.BYTES, UTF_8).lines();
    }

    private void forgetResolved(final long nowNs)
    {
        final Set<ByteBuffer> locked = lockLists.values().stream().flatMap((list) -> list.items().stream())
            .map((lock) -> ByteBuffer.wrap(lock.key())).collect(Collectors.toSet());
        final List<byte[]> ids = decisions.items().stream()
            .filter((decision) -> secondariesOf(decision).allMatch((name) -> lockLists.get(name).isDone()))
            .map(Item::key).filter((id) -> !locked.contains(ByteBuffer.wrap(id))).toList();
        int from = 0;
        while (from < ids.size() && primary.connect(nowNs))
        {
            final int count = Math.max(1, (primary.log.lengthMax() - FRAME_HEAD_BYTES) / StoreFormat.ID_LENGTH);
            primary.pendingCommands.addFrame(ControlFrames.forget(ids.subList(from, Math.min(ids.size(), from + count))));
            from += count;
        }
    }
}
