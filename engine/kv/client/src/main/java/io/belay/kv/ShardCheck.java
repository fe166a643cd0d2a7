package io.belay.kv;

import io.belay.kv.ShardFinding.Kind;
import io.belay.sbe.kv.ReadMode;

import java.util.List;

/**
 * The findings for one state of a store. The shards are read one after the other, so the state counts only if no change of the
 * shards has begun or advanced meanwhile.
 *
 * @param map the shard map, as it was after the shards were read.
 */
record ShardCheck(ShardInventory inventory, ShardMap map, List<ShardFinding> findings)
{
    /** Checks a store of format 4. */
    static ShardCheck run(final Connection connection)
    {
        final ShardCheck check = runOnce(connection);
        if (!check.has(Kind.STUCK_CHANGE))
        {
            return check;
        }

        // A move also looks stuck if its destination was read before it began and its source after it ended, but not twice.
        final ShardCheck second = runOnce(connection);

        return !second.has(Kind.STUCK_CHANGE) || isSameTransfer(check.map, second.map) ? second : second.inProgress();
    }

    private static ShardCheck runOnce(final Connection connection)
    {
        return connection.withLock(() ->
        {
            final ShardInventory inventory = ShardInventory.read(connection);
            final ShardMap map = ShardQueries.map(connection, ReadMode.CURRENT);
            final ShardCheck check = new ShardCheck(inventory, map, ShardDiagnosis.of(inventory));
            final boolean isValid = map.version() == inventory.map().version() || isSameTransfer(inventory.map(), map);

            return isValid || check.isPrevented() ? check : check.inProgress();
        });
    }

    /** A range mover changes the version of the map whenever it tries again, even if it is stuck. */
    private static boolean isSameTransfer(final ShardMap one, final ShardMap other)
    {
        return one.isChanging() && other.isChanging() && one.operation.requestId() == other.operation.requestId() &&
            one.operation.progress().transfer() == other.operation.progress().transfer() &&
            one.pendingMoves().size() == other.pendingMoves().size();
    }

    private ShardCheck inProgress()
    {
        return new ShardCheck(inventory, map, List.of(
            new ShardFinding(new ShardFinding.Subject(Kind.CHANGE_IN_PROGRESS, inventory.first(), "", null), Range.all())));
    }

    private boolean has(final Kind kind)
    {
        return findings.stream().anyMatch((finding) -> kind == finding.kind());
    }

    private boolean isPrevented()
    {
        return findings.stream().anyMatch((finding) -> finding.kind().preventsCheck());
    }
}
