package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.ShardFinding.Kind;
import io.belay.kv.wire.Holding;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ReadSubject;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repairs what a {@link ShardCheck} finds. Each round checks the store and repairs the findings of the first kind, so a copy is
 * deleted only after a check has seen that another shard holds its range.
 * <p>
 * Every step is preceded by a compare-and-set of the shard map. That numbers the step, and proves that no change of the shards
 * has begun since the check. The repair keeps no other state, so it can be interrupted at any point and run again.
 */
final class ShardRepair
{
    private static final int ROUNDS_MAX = 64;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Connection connection;
    private final Consumer<ShardFinding> onRepaired;
    private final Consumer<List<Item>> onDiscarding;
    private ShardInventory inventory;
    private ShardMap map;

    /** Signals that the shard map has changed since the check. */
    private static final class OutdatedException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;
    }

    ShardRepair(final Connection connection, final Consumer<ShardFinding> onRepaired, final Consumer<List<Item>> onDiscarding)
    {
        this.connection = connection;
        this.onRepaired = onRepaired;
        this.onDiscarding = onDiscarding;
    }

    /** Returns the findings that remain. */
    List<ShardFinding> run()
    {
        ShardCheck check = ShardCheck.run(connection);
        for (int round = 0; round < ROUNDS_MAX && check.findings().stream().anyMatch(ShardFinding::isRepairable); round++)
        {
            inventory = check.inventory();
            map = check.map();
            repairFirstKind(check.findings().stream().filter(ShardFinding::isRepairable).toList());
            check = ShardCheck.run(connection);
        }

        return check.findings();
    }

    private void repairFirstKind(final List<ShardFinding> findings)
    {
        try
        {
            for (final ShardFinding finding : findings)
            {
                if (findings.get(0).kind() == finding.kind())
                {
                    repair(finding, findings);
                    onRepaired.accept(finding);
                }
            }
        }
        catch (final OutdatedException ignore)
        {
            // The next check shows what has changed.
        }
    }

    private void repair(final ShardFinding finding, final List<ShardFinding> all)
    {
        final Holding holding = finding.subject.holding();
        switch (finding.kind())
        {
            case STUCK_CHANGE -> write(map.afterOperation(Result.ABORTED, finding.description() + ". A repair has cancelled it"));
            case OLD_MAP -> raiseVersion(inventory.shards().get(finding.shard()).table().lastTransfer());
            case ORPHANED_LOCK -> resolve(finding);
            case NO_HOLDER ->
                require(finding, Holding.Status.RELEASED == holding.status() ? RangeStep.RECLAIM : RangeStep.ADOPT, nextNumber());
            case ORPHANED_FENCE -> liftFence(finding);
            case TWO_HOLDERS -> abandon(finding);
            case ORPHANED_IMPORT -> require(finding, RangeStep.DISCARD, nextNumber());
            case WRONG_MAP -> write(map.with(finding.range(), finding.shard()));
            case WRONG_SUCCESSOR -> require(finding, RangeStep.REDIRECT, nextNumber());
            case WRONG_RULES -> enforceRules(finding, all);
            default -> throw new IllegalArgumentException(finding + " cannot be repaired");
        }
    }

    private void write(final ShardMap next)
    {
        final Answer answer = connection.call(connection.first, (commands) -> commands.addFrame(ControlFrames.replaceMap(next)));
        if (!answer.isDone())
        {
            throw Result.CONFLICT == answer.result() ? new OutdatedException() : connection.toException(answer);
        }

        map = next;
    }

    private long nextNumber()
    {
        write(map.with(map.operation));

        return map.version();
    }

    /** A shard accepts only the next version of the map, so the lost versions are written one by one. */
    private void raiseVersion(final long version)
    {
        while (map.version() < version)
        {
            write(map.with(map.operation));
        }
    }

    /** A primary without frames has no decision and cannot be asked for one. */
    private void resolve(final ShardFinding finding)
    {
        final StoreLock lock = finding.subject.lock();
        if (inventory.shards().containsKey(lock.primary()))
        {
            new Shards(connection).resolve(lock);
        }
        else
        {
            require(finding, send(finding, ControlFrames.resolve(lock.id, 0)));
        }
    }

    /** The step has the number of the transfer that has set the fence. */
    private void liftFence(final ShardFinding finding)
    {
        write(map.with(map.operation));
        require(finding, RangeStep.CANCEL, finding.subject.holding().transfer());
    }

    /** The newer copy has every version up to its acquisition, so only later ones can be missing there. */
    private void abandon(final ShardFinding finding)
    {
        final long number = nextNumber();
        require(finding, RangeStep.FENCE, number);
        new FencedRangeReader(connection, shardOf(finding), ReadSubject.KEYS, 0).read(finding.range(), (page) ->
        {
            final List<Item> newer = page.stream().filter((item) ->
                item.timestamp() > finding.subject.holding().since()).toList();
            if (!newer.isEmpty())
            {
                onDiscarding.accept(newer);
            }
        });
        require(finding, RangeStep.ABANDON, number);
    }

    /** A shard replaces all of its rules at once, so it must look for keys in every range in which they differ. */
    private void enforceRules(final ShardFinding finding, final List<ShardFinding> all)
    {
        final List<Range> ranges = all.stream().filter((each) -> Kind.WRONG_RULES == each.kind() &&
            finding.shard().equals(each.shard())).map(ShardFinding::range).toList();
        final Answer answer = send(finding, ControlFrames.step(RangeStep.RULES, nextNumber(),
            Range.of(ranges.get(0).from, ranges.get(ranges.size() - 1).to), 0, "", PartitionRule.unroutable(map.rules())));
        if (Result.CONFLICT == answer.result())
        {
            write(map.with(map.operation)); // The shard has used the next number too.

            throw new StoreException(Result.CONFLICT, "the partition rules of the shard map would reject key '" +
                new String(answer.key(), UTF_8) + "', which has a value in shard '" + finding.shard() + "'. Add its partition " +
                "with 'belay kv partition add', or delete the key, and repair again");
        }

        require(finding, answer);
    }

    private ShardConnection shardOf(final ShardFinding finding)
    {
        return connection.withLock(() -> connection.router.shard(connection.router.nameOf(finding.shard())));
    }

    private void require(final ShardFinding finding, final RangeStep step, final long number)
    {
        require(finding, send(finding, connection.withLock(() -> ControlFrames.step(step, number, finding.range(),
            connection.router.highestTimestamp(), connection.router.nameOf(finding.subject.detail()), null))));
    }

    /** Repeats a frame while it meets locks, or keys that are being deleted. */
    private Answer send(final ShardFinding finding, final ControlFrames.Frame frame)
    {
        final long startNs = connection.nanoTime();
        while (true)
        {
            final Answer answer = connection.call(shardOf(finding), (commands) -> commands.addFrame(frame));
            if (Result.LOCKED != answer.result() || connection.nanoTime() - startNs >= connection.timeoutNs())
            {
                return answer;
            }

            connection.sleep(RETRY_NS);
        }
    }

    private void require(final ShardFinding finding, final Answer answer)
    {
        if (!answer.isDone())
        {
            throw new StoreException(answer.result(), "the repair has stopped, because shard '" + finding.shard() +
                "' has responded with " + answer.result() + " to this step: " + finding.remedy() + ". It is safe to run it " +
                    "again");
        }
    }
}
