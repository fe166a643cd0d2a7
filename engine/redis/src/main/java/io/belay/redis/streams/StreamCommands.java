package io.belay.redis.streams;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.fanout.ReaderException;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Job;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.resp.Reply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Parses the commands on streams, and passes them to the threads that append and read. Only the network thread calls it. */
public final class StreamCommands
{
    private static final String NO_GROUPS =
        "ERR Belay has no consumer groups: read with XREAD, and store the id of the last entry with your own state";

    private static final String NO_DELETES = "ERR a market is append-only, and its retention is a setting of the nodes";
    private static final int STREAMS_MAX = 1_024;
    private static final int IDMP_ARGUMENTS_MIN = 6;

    /** {@link Arguments#text} cuts longer names. */
    private static final int PRODUCER_BYTES_MAX = 128;

    /** Up to this number, each market has a thread and a client of its own, so a market without an owner delays no other. */
    private static final int APPENDERS_MAX = 8;
    /** The markets that were not listed by name at the start share further appenders. */
    private static final int LATE_APPENDERS = 4;
    /** Nothing tells the gateway that an unused market was deleted, so it remembers only those that were written last. */
    private static final int ACKNOWLEDGED_MARKETS_MAX = 65_536;

    /** The commands on streams that do not map to markets, and the error of each. */
    public static final Map<String, String> REFUSALS = Map.of(
        "xgroup", NO_GROUPS, "xreadgroup", NO_GROUPS, "xack", NO_GROUPS, "xpending", NO_GROUPS, "xclaim", NO_GROUPS,
        "xautoclaim", NO_GROUPS, "xdel", NO_DELETES, "xtrim", NO_DELETES, "xsetid", NO_DELETES,
        "xrevrange", "ERR a market can only be read forwards: XINFO STREAM returns its last entry");

    private final Supplier<BelayClient.Context> clients;
    private final GatewayRuntime runtime;
    private final List<MarketAppender> appenders = new CopyOnWriteArrayList<>();
    private final MarketAppender[] lateAppenders = new MarketAppender[LATE_APPENDERS];
    private final Map<String, MarketAppender> appendersByMarket = new HashMap<>();
    private final Producers producers;
    private final StreamReader reader;
    private final IdLookups idLookups;

    /** The last frame of each market that this gateway has acknowledged. Later reads wait for it, even beside a standby. */
    private final Map<String, Acknowledged> acknowledged = new ConcurrentHashMap<>();
    private volatile ExposedMarkets readable;
    private volatile ExposedMarkets writable;

    public StreamCommands(
        final ExposedMarkets readable,
        final ReaderSource source,
        final ExposedMarkets writable,
        final Supplier<BelayClient.Context> clients,
        final GatewayRuntime runtime)
    {
        this.readable = readable;
        this.writable = writable;
        this.clients = clients;
        this.runtime = runtime;
        producers = new Producers(clients, this::isExpected, runtime, this::onCommitted);
        idLookups = new IdLookups(source, runtime);
        reader = new StreamReader(source, new CursorCache(), readable, runtime);
        for (final String market : new TreeSet<>(writable.names()))
        {
            if (appenders.size() < APPENDERS_MAX)
            {
                appenders.add(new MarketAppender(clients, this::isExpected, runtime, this::onCommitted));
            }

            appendersByMarket.put(market, appenders.get(appendersByMarket.size() % APPENDERS_MAX));
        }
    }

    /** Replaces the exposed markets, and ends the blocked reads of those that are no longer readable. Any thread may call it. */
    public void expose(final ExposedMarkets newReadable, final ExposedMarkets newWritable)
    {
        reader.expose(newReadable);
        readable = newReadable;
        writable = newWritable;
    }

    /** Makes the appenders connect again, with new contexts. Any thread may call it. */
    public void replaceClients()
    {
        appenders.forEach(MarketAppender::replaceClient);
    }

    /** Returns whether an append waits for a market that the node lacks, as it does for one without an owner. */
    private boolean isExpected(final String market)
    {
        return writable.names().contains(market);
    }

    /** A market always gets the same appender, which keeps its frames in order. */
    private MarketAppender appenderOf(final String market)
    {
        final MarketAppender listed = appendersByMarket.get(market);
        if (null != listed)
        {
            return listed;
        }

        final int index = Math.floorMod(market.hashCode(), LATE_APPENDERS);
        if (null == lateAppenders[index])
        {
            lateAppenders[index] = new MarketAppender(clients, this::isExpected, runtime, this::onCommitted);
            appenders.add(lateAppenders[index]);
        }

        return lateAppenders[index];
    }

    /** Wakes the threads that append, after a series of calls of {@link #add}. */
    public void signal()
    {
        appenders.forEach(MarketAppender::signal);
        producers.signal();
    }

    private String market(final Arguments arguments, final int index, final ExposedMarkets exposed, final String option)
    {
        final String name = arguments.text(index);
        if (!exposed.contains(name) && (readable.contains(name) || writable.contains(name)))
        {
            throw new CommandException("ERR stream '" + name + "' is " + (readable.contains(name) ? "read-only" : "write-only") +
                " here, because 'belay redis' was started without it in " + option);
        }

        if (!exposed.contains(name))
        {
            throw new CommandException("ERR no such stream '" + name + "': streams are the markets that 'belay redis' was " +
                "started with in " + option);
        }

        return name;
    }

    private String readableMarket(final Arguments arguments, final int index)
    {
        return market(arguments, index, readable, "--read-markets");
    }

    /** Starts {@code XADD}. Like the other commands, it either throws {@link CommandException} or completes the job later. */
    public void add(final Arguments arguments, final Job job)
    {
        final String market = market(arguments, 1, writable, "--write-markets");
        final int idmpIndex = idmpIndex(arguments);
        final int afterIdmp = 0 == idmpIndex ? 2 : idmpIndex + 3;
        if (afterIdmp + 1 >= arguments.count())
        {
            throw CommandException.wrongArity("xadd");
        }

        final int idIndex = "nomkstream".equals(arguments.word(afterIdmp)) ? afterIdmp + 1 : afterIdmp;
        final String id = arguments.word(idIndex);
        if ("idmpauto".equals(id))
        {
            throw new CommandException("ERR IDMPAUTO is not supported: number the frames of a producer from 1, and use " +
                "XADD " + market + " IDMP PRODUCER NUMBER * data BYTES");
        }

        if ("maxlen".equals(id) || "minid".equals(id))
        {
            throw new CommandException(NO_DELETES);
        }

        if (!"*".equals(id))
        {
            throw new CommandException("ERR the id must be *, because it is the timestamp that the market's owner assigns");
        }

        final int fieldArguments = arguments.count() - idIndex - 1;
        if (0 == fieldArguments || 0 != fieldArguments % 2)
        {
            throw CommandException.wrongArity("xadd");
        }

        if (fieldArguments > 2 || !StreamEntry.FIELD.equals(arguments.text(idIndex + 1)))
        {
            throw new CommandException("ERR an entry must have exactly one field, named 'data', because a frame is one string " +
                "of bytes: XADD " + market + " * data BYTES");
        }

        if (0 == idmpIndex)
        {
            appenderOf(market).submit(job, market, arguments.bytes(idIndex + 2));
        }
        else
        {
            producers.submit(job, new Producer(market, producerName(arguments, idmpIndex + 1)),
                producerId(arguments, idmpIndex + 2), arguments.bytes(idIndex + 2));
        }
    }

    /** Returns the index of the option {@code IDMP} of an {@code XADD}, or 0. */
    private static int idmpIndex(final Arguments arguments)
    {
        if (arguments.count() < IDMP_ARGUMENTS_MIN)
        {
            return 0;
        }

        final String first = arguments.text(2);
        return "IDMP".equalsIgnoreCase(first) ? 2 :
            "NOMKSTREAM".equalsIgnoreCase(first) && "IDMP".equalsIgnoreCase(arguments.text(3)) ? 3 : 0;
    }

    /**
     * Returns a value that is equal for the commands that keep their order if they run at the same time: the appends of one
     * producer, or those to one market without a producer.
     */
    public static Object orderOf(final Arguments arguments)
    {
        final int idmpIndex = idmpIndex(arguments);
        return 0 == idmpIndex ? arguments.text(1) : new Producer(arguments.text(1), arguments.text(idmpIndex + 1));
    }

    /** Returns the name of the market for a result of {@link #orderOf}, and any other value unchanged. */
    public static Object marketOf(final Object order)
    {
        return order instanceof Producer producer ? producer.market() : order;
    }

    private static String producerName(final Arguments arguments, final int index)
    {
        final int length = arguments.bytes(index).length;
        if (0 == length || length > PRODUCER_BYTES_MAX)
        {
            throw new CommandException("ERR the name of a producer must have 1 to " + PRODUCER_BYTES_MAX + " bytes");
        }

        return arguments.text(index);
    }

    private static long producerId(final Arguments arguments, final int index)
    {
        try
        {
            final long id = arguments.integer(index);
            if (id >= 1)
            {
                return id;
            }
        }
        catch (final CommandException ignored)
        {
            // The error below says what is valid.
        }

        throw new CommandException("ERR the id after IDMP is '" + arguments.text(index) + "', but Belay needs the ids of a " +
            "producer to be 1, 2, 3 and so on");
    }

    /** Starts {@code XPRODUCER}, which returns a name that even a market that has forgotten clients accepts as new. */
    public void newProducer(final Arguments arguments, final Job job)
    {
        final String market = market(arguments, 1, writable, "--write-markets");
        producers.submit(job, new Producer(market, UUID.randomUUID().toString()), 0, null);
    }

    /** Runs on the thread of an appender. The outcome of a resent append has no timestamp. */
    private void onCommitted(final Job job, final String market, final Outcome outcome, final boolean isRepeated)
    {
        final long txid = outcome.txid();
        final long id = outcome.hlc();
        runtime.add(RedisStatistic.APPENDED_FRAMES, isRepeated ? 0 : 1);
        runtime.add(RedisStatistic.SINGLE_NODE_WRITES, !isRepeated && 1 == outcome.w() ? 1 : 0);
        acknowledged.merge(market, new Acknowledged(outcome.epoch(), txid, id), Acknowledged::orLater);
        if (acknowledged.size() > ACKNOWLEDGED_MARKETS_MAX)
        {
            acknowledged.entrySet().stream().sorted(Comparator.comparingLong((each) -> -each.getValue().id()))
                .skip(ACKNOWLEDGED_MARKETS_MAX / 2).filter((each) -> 0 != each.getValue().id())
                .forEach((each) -> acknowledged.remove(each.getKey(), each.getValue()));
        }

        if (0 != id)
        {
            job.complete(Reply.bulk(StreamIds.text(id)));
        }
        else
        {
            final long deadlineNs = System.nanoTime() + runtime.timeoutNs();
            idLookups.execute(market, (journal) -> lookUpId(journal, job, market, txid, deadlineNs, isRepeated));
        }
    }

    private void lookUpId(
        final JournalReads journal,
        final Job job,
        final String market,
        final long txid,
        final long deadlineNs,
        final boolean isRepeated)
    {
        final String committed = "an XADD is committed as txid " + txid + " of market '" + market + "', but its id is unknown: ";
        try
        {
            final long id = journal.retrying(() -> job.requester().isGone() || System.nanoTime() - deadlineNs >= 0,
                () -> journal.committedIdAt(market, txid));
            job.complete(Reply.bulk(StreamIds.text(id)));
        }
        catch (final ReaderException | UnavailableException ex)
        {
            if (isRepeated)
            {
                // A producer that lost its connection would repeat the frame for ever.
                runtime.warn("a repeated XADD was answered with the id 0-0", committed + ex.getMessage());
                job.complete(Reply.bulk(StreamIds.text(0)));
            }
            else
            {
                job.abandon(committed + ex.getMessage());
            }
        }
    }

    public void range(final Arguments arguments, final Job job)
    {
        final long firstId = rangeStart(arguments.text(2));
        final long lastId = rangeEnd(arguments.text(3));
        long count = Long.MAX_VALUE;
        for (int i = 4; i < arguments.count(); i += 2)
        {
            if (!"count".equals(arguments.word(i)) || i + 1 == arguments.count())
            {
                throw CommandException.syntax();
            }

            count = arguments.integer(i + 1);
        }

        final String market = readableMarket(arguments, 1);
        if (count <= 0)
        {
            job.complete(Reply.NULL_ARRAY);
        }
        else
        {
            submit(new RangeRead(job, market, firstId, lastId, count));
        }
    }

    private static long rangeStart(final String bound)
    {
        return switch (bound)
        {
            case "-" -> JournalReads.OLDEST;
            case "+" -> StreamIds.MAX;
            default -> bound.startsWith("(") ? StreamIds.floor(bound.substring(1), false) + 1 : StreamIds.ceiling(bound, false);
        };
    }

    private static long rangeEnd(final String bound)
    {
        return switch (bound)
        {
            case "-" -> 0;
            case "+" -> StreamIds.MAX;
            default -> bound.startsWith("(") ? StreamIds.ceiling(bound.substring(1), true) - 1 : StreamIds.floor(bound, true);
        };
    }

    public void read(final Arguments arguments, final Job job)
    {
        long count = 0;
        long blockMs = FollowingRead.NO_BLOCK;
        int index = 1;
        for (; index + 1 < arguments.count() && !"streams".equals(arguments.word(index)); index += 2)
        {
            switch (arguments.word(index))
            {
                case "count" -> count = arguments.integer(index + 1);
                case "block" -> blockMs = blockMs(arguments, index + 1);
                default -> throw CommandException.syntax();
            }
        }

        final int rest = arguments.count() - index - 1;
        if (rest <= 0)
        {
            throw CommandException.syntax();
        }

        if (0 != rest % 2 || rest / 2 > STREAMS_MAX)
        {
            throw new CommandException(0 == rest % 2 ? "ERR XREAD can read at most " + STREAMS_MAX + " streams" :
                "ERR Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified.");
        }

        final List<String> markets = new ArrayList<>();
        final long[] firstIds = new long[rest / 2];
        for (int i = 0; i < firstIds.length; i++)
        {
            final String id = arguments.text(index + 1 + firstIds.length + i);
            firstIds[i] = "$".equals(id) ? FollowingRead.NEW_FRAMES : StreamIds.floor(id, false) + 1;
            markets.add(readableMarket(arguments, index + 1 + i));
        }

        submit(new FollowingRead(job, markets, firstIds, count <= 0 ? Long.MAX_VALUE : count, blockMs));
    }

    private static long blockMs(final Arguments arguments, final int index)
    {
        final long millis;
        try
        {
            millis = arguments.integer(index);
        }
        catch (final CommandException ex)
        {
            throw new CommandException("ERR timeout is not an integer or out of range");
        }

        if (millis < 0)
        {
            throw new CommandException("ERR timeout is negative");
        }

        return millis;
    }

    public void length(final Arguments arguments, final Job job)
    {
        submit(new SummaryRead(job, readableMarket(arguments, 1), true));
    }

    public void info(final Arguments arguments, final Job job)
    {
        if (!"stream".equals(arguments.word(1)))
        {
            throw Set.of("groups", "consumers").contains(arguments.word(1)) ?
                new CommandException(NO_GROUPS) : arguments.unknownSubcommand("XINFO STREAM");
        }

        arguments.requireSubcommandCount(3, Integer.MAX_VALUE);
        if (arguments.count() > 3)
        {
            throw new CommandException("ERR XINFO STREAM has no options here: read the entries with XRANGE");
        }

        submit(new SummaryRead(job, readableMarket(arguments, 2), false));
    }

    private void submit(final StreamRead read)
    {
        Arrays.setAll(read.acknowledged, (i) -> acknowledged.getOrDefault(read.markets.get(i), Acknowledged.NONE));
        reader.submit(read);
    }
}
