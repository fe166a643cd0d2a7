package io.belay.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.clock.Hlc;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.simulator.SimOperation.Verb;
import io.belay.simulator.SimOperation.Write;
import io.belay.simulator.SimShardClient.Query;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The random tasks of the clients of a sharded store. */
final class SimShardWorkload
{
    private static final List<String> BOUNDS = List.of("b", "c", "c1", "d", "e", "f");
    private static final List<String> PARTITIONS = List.of("x", "y");
    private static final int TTL_MS_MAX = 2_000;
    private static final int PADDING_MAX = 900;

    private final SimShardedStore store;
    private final SimRandom random;

    SimShardWorkload(final SimShardedStore store, final SimRandom random)
    {
        this.store = store;
        this.random = random;
    }

    void use(final SimShardClient client)
    {
        switch (random.nextInt(20))
        {
            case 0, 1, 2 -> client.commit(writes(), random.oneIn(4) ? key() : null);
            case 3, 4, 5 -> pipeline(client);
            case 6, 7, 8 -> client.transact(queries(), writes());
            case 9, 10 -> client.transact(queries(), List.of());
            case 11, 12 -> client.read(Query.get(key()));
            case 13 -> client.read(scan());
            case 14 -> client.readCurrent(queries());
            case 15 -> client.readApplied(queries());
            case 16 -> client.readAt(recentTimestamp(), queries());
            case 17 -> watch(client);
            case 18 -> client.pollWatch();
            default -> useHistory(client);
        }
        if (!store.doubts.isEmpty() && random.oneIn(3))
        {
            client.resend(random.oneIn(3) ? store.doubts.element() : store.doubts.remove());
        }
    }

    private void pipeline(final SimShardClient client)
    {
        final String shared = key();
        for (int i = random.nextInt(5); i >= 0; i--)
        {
            if (random.oneIn(4))
            {
                client.submitGet(shared);
            }
            else
            {
                client.submit(writes(random.nextBoolean() ? List.of(shared) : List.of(shared, key())));
            }
            if (random.oneIn(3))
            {
                client.client().await(random.nextLong(3_000_000));
            }
        }
        if (!random.oneIn(4))
        {
            client.awaitResponses();
        }
    }

    private void watch(final SimShardClient client)
    {
        if (random.nextBoolean())
        {
            final Query range = scan();
            client.watch(range.from(), range.to(), random.nextBoolean() ? 0 : recentTimestamp());
        }
        client.pollWatch();
    }

    private void useHistory(final SimShardClient client)
    {
        if (random.nextBoolean())
        {
            client.readPinned(() -> use(client));
        }
        else
        {
            client.client().compact(random.nextBoolean() ? Long.MAX_VALUE : recentTimestamp());
        }
    }

    void changeShards(final SimShardClient client)
    {
        final byte[] bound = random.any(BOUNDS).getBytes(UTF_8);
        final String market = random.any(store.markets());
        final String source = random.any(store.markets());
        final String partition = random.any(PARTITIONS);
        switch (random.nextInt(12))
        {
            case 0 -> client.change((planner) -> planner.merge(random.any(planner.map().ranges()).range().from()));
            case 1 -> client.change((planner) -> planner.drain(source, market));
            case 2 -> client.change((planner) -> planner.splitInHalf(source, market));
            case 3, 4, 5, 6 ->
            {
                client.commit(List.of(new Write(Verb.DELETE_PREFIX, SimVersions.RULE_PREFIX, 0, 0), Write.put("e0")), null);
                client.change((planner) -> changeRules(planner, partition, market));
            }
            default -> client.change((planner) -> planner.split(bound, market));
        }
    }

    private ShardPlan changeRules(final ShardPlanner planner, final String partition, final String market)
    {
        if (planner.map().rules().isEmpty())
        {
            return planner.addRule(SimVersions.RULE_PREFIX, '/');
        }
        if (random.oneIn(5))
        {
            return planner.removeRule(SimVersions.RULE_PREFIX);
        }
        return planner.map().rules().get(0).partitions().contains(partition) && random.nextBoolean() ?
            planner.removePartition(SimVersions.RULE_PREFIX, partition) :
            planner.assignPartition(SimVersions.RULE_PREFIX, partition, market);
    }

    private long recentTimestamp()
    {
        return Collections.max(store.clocks()) - Hlc.of(random.nextInt(random.nextBoolean() ? 50 : 3_000), 0);
    }

    private String key()
    {
        return random.any(SimVersions.KEYS);
    }

    private List<Write> writes()
    {
        return writes(Stream.generate(this::key).limit(1 + random.nextInt(3)).toList());
    }

    private List<Write> writes(final List<String> keys)
    {
        final List<Write> writes = new ArrayList<>();
        keys.forEach((key) -> addUnlessWritten(writes, write(key)));
        while (writes.stream().noneMatch((write) -> Verb.PUT == write.verb()))
        {
            final String key = key();
            if (!key.endsWith(SimVersions.COUNTER))
            {
                addUnlessWritten(writes, Write.put(key));
            }
        }
        return writes;
    }

    private static void addUnlessWritten(final List<Write> writes, final Write write)
    {
        if (writes.stream().allMatch((earlier) -> Collections.disjoint(earlier.keys(), write.keys())))
        {
            writes.add(write);
        }
    }

    private Write write(final String key)
    {
        if (random.oneIn(6))
        {
            return random.oneIn(3) ? new Write(Verb.DELETE_PREFIX, key.substring(0, 1), 0, 0) : new Write(Verb.DELETE, key, 0, 0);
        }
        return key.endsWith(SimVersions.COUNTER) ? new Write(Verb.ADD, key, random.nextLong(-3, 10), 0) : new Write(
            Verb.PUT, key, random.oneIn(4) ? 1 + random.nextInt(TTL_MS_MAX) : 0, random.oneIn(3) ? random.nextInt(PADDING_MAX) :
                0);
    }

    private List<Query> queries()
    {
        return Stream.generate(() -> random.oneIn(3) ? scan() : Query.get(key())).limit(1 + random.nextInt(3)).toList();
    }

    private Query scan()
    {
        final int from = random.nextInt(BOUNDS.size());
        final int to = from + random.nextInt(BOUNDS.size() + 1 - from);
        return new Query(0 == from ? "" : BOUNDS.get(from - 1), BOUNDS.size() == to ? "" : BOUNDS.get(to), random.oneIn(3),
            random.oneIn(3) ? 1 + random.nextInt(4) : Integer.MAX_VALUE);
    }
}
