package io.belay.kv;

import io.belay.kv.ShardFinding.Kind;
import io.belay.kv.ShardFinding.Subject;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Derives the findings from an inventory, and does nothing else.
 * <p>
 * A shard that holds a range or has released it has a complete copy. Each move gives its destination a later timestamp than its
 * source had, so the copy with the latest one has every write that any of the others had before the loss of frames.
 */
final class ShardDiagnosis
{
    /** Longer than the lock resolver of a standby waits. */
    static final long LOCK_AGE_MS_MAX = 5_000;
    private static final String UNLISTED = "a shard refers to it, but no node has it in belay.kv.NAME.markets";

    private final ShardInventory inventory;
    private final ShardMap map;
    private final Map<Subject, List<Range>> found = new LinkedHashMap<>();

    private ShardDiagnosis(final ShardInventory inventory)
    {
        this.inventory = inventory;
        map = inventory.map();
    }

    /** Returns the findings, ordered by their kinds, except that a likely cause of unreachable markets comes first. */
    static List<ShardFinding> of(final ShardInventory inventory)
    {
        final ShardDiagnosis diagnosis = new ShardDiagnosis(inventory);
        diagnosis.checkPreconditions();
        if (!diagnosis.isPrevented())
        {
            diagnosis.checkShards();
            diagnosis.checkRanges();
        }

        final boolean isPrevented = diagnosis.isPrevented();
        final Kind first = diagnosis.inventory.unreachable().isEmpty() ? null : Kind.DIFFERENT_MARKETS;

        return diagnosis.found.entrySet().stream()
            .flatMap((entry) -> entry.getValue().stream().map((range) -> new ShardFinding(entry.getKey(), range)))
            .filter((finding) -> !isPrevented || !finding.isRepairable())
            .sorted(Comparator.comparing((final ShardFinding finding) -> first != finding.kind())
                .thenComparing(ShardFinding::kind)).toList();
    }

    private boolean isPrevented()
    {
        return found.keySet().stream().anyMatch((subject) -> subject.kind().preventsCheck());
    }

    private void add(final Kind kind, final String shard, final String detail)
    {
        found.put(new Subject(kind, shard, detail, null), List.of(Range.all()));
    }

    /** Ranges must be added in ascending order. Neighbours with the same problem are joined. */
    private void add(final Subject subject, final Range range)
    {
        final List<Range> ranges = found.computeIfAbsent(subject, (key) -> new ArrayList<>());
        final boolean isAdjacent = !ranges.isEmpty() && Arrays.equals(ranges.get(ranges.size() - 1).to, range.from);
        ranges.add(isAdjacent ? Range.of(ranges.remove(ranges.size() - 1).from, range.to) : range);
    }

    private void checkPreconditions()
    {
        inventory.unreachable().forEach((market, reason) -> add(Kind.UNREACHABLE, market, reason));
        if (map.isChanging())
        {
            final String failed = found.isEmpty() ? shardThatBlocksChange() : null;
            add(null == failed ? Kind.CHANGE_IN_PROGRESS : Kind.STUCK_CHANGE, null == failed ? inventory.first() : failed, "");
        }

        inventory.shards().forEach((market, shard) ->
        {
            if (inventory.isUninitialized(market) && shard.hasKeys())
            {
                add(Kind.FOREIGN_DATA, market, "");
            }
        });
        if (inventory.marketsByNode().values().stream().distinct().count() > 1)
        {
            add(Kind.DIFFERENT_MARKETS, inventory.first(), inventory.marketsByNode().toString());
        }
    }

    /** Returns the shard because of which a range mover can neither complete nor cancel the operation, or null. */
    private String shardThatBlocksChange()
    {
        if (map.pendingMoves().isEmpty())
        {
            final ShardOperation.RuleChange change = map.operation.ruleChange();

            return null == change ? null : map.shardsByRange.valuesIn(change.range().from, change.range().to).stream()
                .filter((market) -> !inventory.shards().containsKey(market)).findFirst().orElse(null);
        }

        final RangeMove move = map.pendingMoves().get(0);
        final long transfer = map.operation.progress().transfer();
        if (!inventory.shards().containsKey(move.source()))
        {
            return move.source();
        }

        final Holding source = holdingsOf(move.source(), move.range()).get(0);
        final List<Holding> destination = holdingsOf(move.destination(), move.range());
        final boolean canAcquire = 0 != transfer && destination.stream().allMatch((holding) -> transfer == holding.transfer() &&
            (Status.INCOMING == holding.status() || Status.HELD == holding.status())) &&
            !(StoreFormat.marksCopies(map.operation.progress().mover()) &&
            inventory.shards().get(move.destination()).table().hasIncompleteCopy(transfer));

        return 0 != transfer && transfer == source.transfer() && 0 != source.until() && !canAcquire ? move.destination() : null;
    }

    private List<Holding> holdingsOf(final String market, final Range range)
    {
        return !inventory.isShard(market) ? List.of(Holding.NONE) :
            inventory.shards().get(market).table().holdings().valuesIn(range.from, range.to);
    }

    private void checkShards()
    {
        inventory.shards().forEach((market, shard) ->
        {
            if (shard.table().lastTransfer() > map.version())
            {
                add(Kind.OLD_MAP, market, "");
            }

            if (inventory.isUninitialized(market))
            {
                add(Kind.ORPHANED_IMPORT, market, "");
            }

            shard.locks().forEach(this::checkLock);
        });
    }

    private void checkLock(final StoreLock lock)
    {
        if (!inventory.markets().contains(lock.primary()))
        {
            add(Kind.UNREACHABLE, lock.primary(), UNLISTED);
        }
        else if (lock.ageMs() > LOCK_AGE_MS_MAX || !inventory.shards().containsKey(lock.primary()))
        {
            add(new Subject(Kind.ORPHANED_LOCK, lock.shard(), "", null, lock), Range.all());
        }
    }

    /** Divides the keys at every boundary that the map or any shard has, and checks each part. */
    private void checkRanges()
    {
        final RangeMap<Boolean> unroutable = PartitionRule.unroutable(map.rules()).ranges();
        final List<RangeMap<?>> divisions = new ArrayList<>(List.of(map.shardsByRange, unroutable));
        inventory.shards().values().forEach(
            (shard) -> divisions.addAll(List.of(shard.table().holdings(), shard.unroutable().ranges())));
        final NavigableSet<byte[]> starts = new TreeSet<>(Arrays::compareUnsigned);
        divisions.forEach((division) -> IntStream.range(0, division.size()).forEach((i) -> starts.add(division.from(i))));

        for (final byte[] start : starts)
        {
            final Range range = Range.of(start, Objects.requireNonNullElse(starts.higher(start), new byte[0]));
            final Map<String, Holding> holdings = new TreeMap<>();
            inventory.markets().stream().filter(inventory::isShard)
                .forEach((market) -> holdings.put(market, holdingsOf(market, range).get(0)));
            final String holder = checkHolders(range, holdings);
            if (!holder.equals(map.shardOf(start)))
            {
                add(new Subject(Kind.WRONG_MAP, holder, map.shardOf(start), null), range);
            }

            if (!valueAt(unroutable, start).equals(valueAt(inventory.shards().get(holder).unroutable().ranges(), start)))
            {
                add(new Subject(Kind.WRONG_RULES, holder, "", null), range);
            }
        }
    }

    private static <T> T valueAt(final RangeMap<T> ranges, final byte[] key)
    {
        return ranges.value(ranges.indexOf(key));
    }

    /** Returns the shard that holds the range, or will after the repair. */
    private String checkHolders(final Range range, final Map<String, Holding> holdings)
    {
        final String holder = chooseHolder(range, holdings);
        final Holding newest = holdings.get(holder);
        if (!newest.isHeld())
        {
            add(new Subject(Kind.NO_HOLDER, holder, "", Status.RELEASED == newest.status() ||
                Status.INCOMING == newest.status() ? newest : Holding.NONE), range);
            holdings.values().stream().map((holding) -> inventory.marketOf(holding.successor()))
                .filter((market) -> !inventory.markets().contains(market))
                .forEach((market) -> add(Kind.UNREACHABLE, market, UNLISTED));
        }

        final boolean hasOneHolder = newest.isHeld() && 1 == holdings.values().stream().filter(Holding::isHeld).count();
        holdings.forEach((market, holding) ->
        {
            if (Status.FENCED == holding.status())
            {
                add(new Subject(Kind.ORPHANED_FENCE, market, "", holding), range);
            }

            if (market.equals(holder))
            {
                return;
            }

            if (holding.isHeld())
            {
                add(new Subject(Kind.TWO_HOLDERS, market, holder, newest), range);
            }
            else if (Status.INCOMING == holding.status())
            {
                add(new Subject(Kind.ORPHANED_IMPORT, market, "", null), range);
            }
            else if (hasOneHolder && !leadsToHolder(market, holdings))
            {
                add(new Subject(Kind.WRONG_SUCCESSOR, market, holder, null), range);
            }
        });

        return holder;
    }

    /** Prefers the newest complete copy, then the newest incomplete one, and then the shard that the map names. */
    private String chooseHolder(final Range range, final Map<String, Holding> holdings)
    {
        final String named = map.shardOf(range.from);

        return newest(holdings, (holding) -> holding.isHeld() || Status.RELEASED == holding.status(),
            Comparator.<Holding>comparingLong((holding) -> Math.max(holding.since(), holding.lostUpTo()))
            .thenComparing(Holding::isHeld))
            .or(() -> newest(
            holdings, (holding) -> Status.INCOMING == holding.status(), Comparator.comparingLong(Holding::transfer)))
            .orElse(holdings.containsKey(named) ? named : inventory.first());
    }

    private static Optional<String> newest(
        final Map<String, Holding> holdings, final Predicate<Holding> isCandidate, final Comparator<Holding> order)
    {
        return holdings.entrySet().stream().filter((entry) -> isCandidate.test(entry.getValue()))
            .max(Map.Entry.comparingByValue(order)).map(Map.Entry::getKey);
    }

    private boolean leadsToHolder(final String start, final Map<String, Holding> holdings)
    {
        final Set<String> visited = new HashSet<>();
        String market = start;
        while (holdings.containsKey(market) && !holdings.get(market).isHeld() && visited.add(market))
        {
            market = inventory.marketOf(holdings.get(market).successor());
        }

        return holdings.containsKey(market) && holdings.get(market).isHeld();
    }
}
