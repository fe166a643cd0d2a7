package io.belay.site;

import io.belay.bench.audit.History;
import io.belay.bench.command.SiteCommand;
import io.belay.bench.demo.EngineGateway;
import io.belay.bench.demo.EngineRequests;
import io.belay.fanout.ReadPosition;
import io.belay.runner.Gateway;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The steady load. Only the trader runs on a machine of the site; the others are clients in the office. */
record Workloads(Trader trader, EngineGateway orders, Members members, Bank bank, RedisWriter redis, RemoteReader reader)
{
    private static final int ORDERS_PER_SECOND = 15;

    /**
     * Starts all workloads but the {@linkplain #startGateways gateways} of the matching engine.
     *
     * @param number    distinguishes these writes from those of earlier workloads.
     * @param positions the frames after which the reader begins.
     */
    static Workloads start(final Site site, final Timeline timeline, final SiteCommand.Plan plan, final int number,
        final Map<String, ReadPosition> positions) throws IOException, InterruptedException
    {
        final Machine machine = site.pair().get(0);
        final Workloads load = new Workloads(new Trader(machine, number, plan.seconds(), plan.seed()), new EngineGateway(),
            new Members(site, timeline, number), new Bank(site, timeline, "t" + number, plan.seed()),
            new RedisWriter(site, timeline, "r" + number), new RemoteReader(site, timeline, positions));
        machine.startProgram(Trader.PROGRAM);
        Wait.atMost(Wait.TIMEOUT_MS, machine::isReady);
        List.of(load.bank, load.redis, load.reader).forEach(ClientThread::start);

        return load;
    }

    void startGateways(final Site site, final EngineRequests requests)
    {
        final String[] replicas = site.addressesForClient(site.pair(), SiteSetup.ENGINE_PORT).toArray(String[]::new);
        orders.start(new Gateway.Context().link(site.link("append")).replicas(replicas), requests, ORDERS_PER_SECOND);
        members.start();
    }

    boolean hasGateways()
    {
        return members.hasStarted();
    }

    private List<ClientThread> threads()
    {
        return List.of(members, bank, redis, reader);
    }

    Map<String, Long> counts()
    {
        final Map<String, Long> counts = new TreeMap<>(redis.counts());
        counts.put("transfers", (long)bank.committed().size());
        if (!trader.isStarting()) // The start of its JVM must not count as an outage of the site.
        {
            counts.putAll(Map.of("appends", trader.history().durableCount(), "reader", reader.count(SiteSetup.QUOTES)));
        }

        if (hasGateways())
        {
            counts.putAll(Map.of("orders", orders.replyCount(), "trades", reader.count(SiteSetup.TRADES),
                "sessions", members.tradeCount()));
        }

        return counts;
    }

    /** Stops writing, and waits for the outcomes. The reader continues. */
    void finishWrites() throws IOException, InterruptedException
    {
        trader.history().instruction(History.Instruction.REST);
        orders.stop();
        members.stop();
        bank.stop();
        redis.stop();
        Wait.require(() -> trader.history().isIdle() && orders.hasStopped() && members.hasStopped() && bank.hasStopped() &&
            redis.hasStopped(), () -> "some writes still have no outcome");
    }

    /** Stops the clients in the office, without waiting for outcomes. */
    void abandon()
    {
        orders.abandon();
        threads().forEach(ClientThread::abandon);
    }
}
