package io.belay.redis.streams;

import io.belay.client.BelayClient;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Job;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Assigns each recently active producer to a {@link ProducerAppender}. Only the network thread calls it. */
final class Producers
{
    /** Each producer takes a thread, and one of the sessions of the market's owner. */
    private static final int COUNT_MAX = 64;

    private final Supplier<BelayClient.Context> contexts;
    private final GatewayRuntime runtime;
    private final MarketAppender.Listener listener;
    private final List<ProducerAppender> appenders = new ArrayList<>();

    /** The least recently used comes first. */
    private final Map<Producer, ProducerAppender> appendersByProducer = new LinkedHashMap<>(16, 0.75f, true);

    Producers(final Supplier<BelayClient.Context> contexts, final GatewayRuntime runtime, final MarketAppender.Listener listener)
    {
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
            appender = takeUnused();
            if (null == appender)
            {
                job.failTemporarily("this gateway is busy with " + COUNT_MAX + " other producers: use fewer, or another gateway");
                return;
            }

            appendersByProducer.put(producer, appender);
        }

        appender.submit(job, producer, id, data);
    }

    private ProducerAppender takeUnused()
    {
        if (appenders.size() < COUNT_MAX)
        {
            appenders.add(new ProducerAppender(contexts, runtime, listener));
            return appenders.get(appenders.size() - 1);
        }

        for (final Iterator<ProducerAppender> each = appendersByProducer.values().iterator(); each.hasNext();)
        {
            final ProducerAppender appender = each.next();
            if (appender.isIdle())
            {
                each.remove();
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
