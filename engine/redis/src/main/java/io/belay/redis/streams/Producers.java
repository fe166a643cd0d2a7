package io.belay.redis.streams;

import io.belay.client.BelayClient;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Job;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Assigns each recently active producer to a {@link ProducerAppender}. Only the network thread calls it. */
final class Producers
{
    /** Each producer takes a thread, and one of the sessions of the market's owner. */
    private static final int COUNT_MAX = 80;

    /** The producers of a market without an owner stay busy, and must leave places for those of other markets. */
    private static final int MARKET_COUNT_MAX = 64;

    /** A name from {@code XPRODUCER} keeps its place until its first frame, or until its client is closed as idle. */
    private static final int UNUSED_NAMES_MAX = 48;

    /** The names of a market without an owner wait until their timeout, and must leave some for other markets. */
    private static final int MARKET_UNUSED_NAMES_MAX = 32;

    private final Supplier<BelayClient.Context> contexts;
    private final Predicate<String> isExpected;
    private final GatewayRuntime runtime;
    private final MarketAppender.Listener listener;
    private final List<ProducerAppender> appenders = new ArrayList<>();

    /** The least recently used comes first. */
    private final Map<Producer, ProducerAppender> appendersByProducer = new LinkedHashMap<>(16, 0.75f, true);

    Producers(
        final Supplier<BelayClient.Context> contexts,
        final Predicate<String> isExpected,
        final GatewayRuntime runtime,
        final MarketAppender.Listener listener)
    {
        this.isExpected = isExpected;
        this.contexts = contexts;
        this.runtime = runtime;
        this.listener = listener;
    }

    /** Queues a request; see {@link ProducerAppender#submit}. Call {@link #signal} after the last of a series. */
    void submit(final Job job, final Producer producer, final long id, final byte[] data)
    {
        ProducerAppender appender = appendersByProducer.get(producer);
        if (null == appender)
        {
            if (null == data && !hasRoomForName(producer.market()))
            {
                job.failTemporarily("too many names from XPRODUCER are waiting for their first frame at this gateway, which " +
                    "keeps " + MARKET_UNUSED_NAMES_MAX + " in a market and " + UNUSED_NAMES_MAX + " in all, each for up to a " +
                    "minute: ask for a name only when there is a frame to send");
                return;
            }

            appender = takeUnused(producer.market());
            if (null == appender)
            {
                job.failTemporarily("this gateway is busy with other producers, of which it serves " + MARKET_COUNT_MAX +
                    " in a market and " + COUNT_MAX + " in all: use fewer, or another gateway");
                return;
            }

            appendersByProducer.put(producer, appender);
        }

        appender.submit(job, producer, id, data);
    }

    private boolean hasRoomForName(final String market)
    {
        final List<String> markets = appendersByProducer.entrySet().stream()
            .filter((each) -> each.getValue().hasUnusedName()).map((each) -> each.getKey().market()).toList();

        return markets.size() < UNUSED_NAMES_MAX && Collections.frequency(markets, market) < MARKET_UNUSED_NAMES_MAX;
    }

    private ProducerAppender takeUnused(final String market)
    {
        final boolean isMarketFull =
            appendersByProducer.keySet().stream().filter((each) -> market.equals(each.market())).count() >= MARKET_COUNT_MAX;
        if (!isMarketFull && appenders.size() < COUNT_MAX)
        {
            appenders.add(new ProducerAppender(contexts, isExpected, runtime, listener));
            return appenders.get(appenders.size() - 1);
        }

        for (final Map.Entry<Producer, ProducerAppender> each : appendersByProducer.entrySet())
        {
            final ProducerAppender appender = each.getValue();
            if (appender.isIdle() && !appender.hasUnusedName() && (!isMarketFull || market.equals(each.getKey().market())))
            {
                appendersByProducer.remove(each.getKey());
                return appender;
            }
        }

        return null;
    }

    void signal()
    {
        appenders.forEach(ProducerAppender::signal);
    }
}
