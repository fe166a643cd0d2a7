package io.belay.site;

import io.belay.bench.demo.Transfer;
import io.belay.support.thread.Daemons;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.resps.StreamEntry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Appends with {@code XADD}, reads each entry back, and reads the store. It uses the gateways in turn, and retries nothing. */
final class RedisWriter extends ClientThread
{
    private static final long PAUSE_MS = 300;
    private static final int TIMEOUT_MS = 3_000;
    /** A longer turn continues in the background, because its delay must not count as a stall of the other gateways. */
    private static final long TURN_MS = 1_000;

    private final Site site;
    private final String name;
    private final List<String> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private long lastNumber;

    RedisWriter(final Site site, final Timeline timeline, final String name)
    {
        super("redis", timeline);
        this.name = name;
        this.site = site;
        site.nodes().forEach((machine) -> counts.put(workload(machine), 0L));
    }

    static String workload(final Machine machine)
    {
        return "redis-" + machine.host().name();
    }

    @Override
    void run() throws InterruptedException
    {
        final Map<String, Thread> turns = new HashMap<>();
        for (int turn = 0; continuesAfter(PAUSE_MS); turn++)
        {
            final List<Machine> machines = site.nodes();
            final Machine machine = machines.get(turn % machines.size());
            final Thread previous = turns.get(workload(machine));
            if (null == previous || !previous.isAlive())
            {
                final long number = ++lastNumber;
                final Thread thread = Daemons.create(workload(machine), () -> useGateway(machine, number));
                turns.put(workload(machine), thread);
                thread.start();
                thread.join(TURN_MS);
            }
        }

        for (final Thread thread : turns.values())
        {
            thread.join();
        }
    }

    private void useGateway(final Machine machine, final long number)
    {
        counts.putIfAbsent(workload(machine), 0L);
        try (Jedis redis = new Jedis(machine.host().address(), SiteSetup.REDIS_PORT, TIMEOUT_MS))
        {
            redis.auth(SiteSetup.REDIS_PASSWORD);
            writeAndRead(redis, number);
            counts.merge(workload(machine), 1L, Long::sum);
        }
        catch (final JedisException ex)
        {
            timeline.log("office " + workload(machine), ex.toString());
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
        }
    }

    private void writeAndRead(final Jedis redis, final long number)
    {
        final Map<String, String> fields = Map.of("data", name + "-" + number);
        final StreamEntryID id = redis.xadd(SiteSetup.FEED, StreamEntryID.NEW_ENTRY, fields);
        acknowledged.add(fields.get("data"));
        final List<StreamEntry> read = redis.xrange(SiteSetup.FEED, id, id);
        if (!List.of(fields).equals(read.stream().map(StreamEntry::getFields).toList()))
        {
            timeline.fail(Check.WRITES, "XADD acknowledged " + fields + " as " + id + ", but XRANGE returned " + read);
        }

        final String account = Transfer.accountKey((int)(number % Transfer.ACCOUNT_COUNT));
        if (null == redis.get(account))
        {
            timeline.fail(Check.ACCOUNTS, "GET did not find " + account);
        }
    }

    List<String> acknowledged()
    {
        return List.copyOf(acknowledged);
    }

    /** Returns the number of successful turns of each gateway. */
    Map<String, Long> counts()
    {
        return counts;
    }
}
