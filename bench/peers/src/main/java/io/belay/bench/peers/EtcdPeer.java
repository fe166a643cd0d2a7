package io.belay.bench.peers;

import io.belay.bench.kv.WatchTimer;
import io.belay.bench.kv.Workload;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.CompletionListener;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.load.Target;
import io.belay.bench.process.Until;
import io.belay.bench.result.StageFigures;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Drives etcd over gRPC. The client connects to the leader, so that no member has to forward requests. Each request is of the
 * kind that {@link Workload#OPTION_REQUEST} names. A watch has a client of its own, as it has with Belay.
 */
final class EtcdPeer implements Target
{
    private static final long START_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long STATUS_S = 15;

    private final CompletionListener listener;
    private final Workload workload;
    private final ByteSequence value;
    private final Workload.Request request;
    private final WatchTimer watchTimer;
    private final BlockingQueue<Completion> completions = new LinkedBlockingQueue<>();
    private final EtcdMembers members;
    private final Client client;
    private final KV kv;
    /** The watcher's client, or null if the requests are not watched. */
    private final Client watchClient;
    private String leader;
    private String version;

    /** A completed request; {@code failure} is null on success. */
    private record Completion(long id, String failure)
    {
    }

    /** Starts the members and writes each key once. */
    EtcdPeer(final ChildSpec spec, final CompletionListener listener) throws InterruptedException
    {
        request = Workload.Request.valueOf(spec.options().get(Workload.OPTION_REQUEST));
        watchTimer = new WatchTimer(listener);
        this.listener = Workload.Request.WATCHED_PUT == request ? watchTimer : listener;
        workload = new Workload((int)spec.number(Workload.OPTION_KEYS, 2));
        value = ByteSequence.from(workload.value());
        try
        {
            members = new EtcdMembers(spec.options().get(Workload.OPTION_PROGRAM), Path.of(spec.data(), spec.system()),
                (int)spec.number(Workload.OPTION_MEMBERS, 1));
            if (!Until.holds(100, START_NS, this::findLeader))
            {
                throw new LoadException("etcd has no leader after two minutes");
            }

            client = Client.builder().endpoints(leader).build();
            kv = client.getKVClient();
            fill();
            watchClient = Workload.Request.WATCHED_PUT == request ? watchAllKeys() : null;
        }
        catch (final IOException | ExecutionException | TimeoutException ex)
        {
            throw new LoadException("etcd failed to start: " + ex, ex);
        }
    }

    private boolean findLeader() throws IOException
    {
        members.requireAlive();
        for (final String endpoint : members.endpoints())
        {
            try (Client statusClient = Client.builder().endpoints(endpoint).build())
            {
                final StatusResponse status = statusClient.getMaintenanceClient().statusMember(endpoint)
                    .orTimeout(STATUS_S, TimeUnit.SECONDS).exceptionally((notYet) -> null).join();
                if (null != status && status.getLeader() == status.getHeader().getMemberId())
                {
                    leader = endpoint;
                    version = status.getVersion();
                    return true;
                }
            }
        }

        return false;
    }

    private void fill() throws InterruptedException, ExecutionException, TimeoutException
    {
        for (int from = 0; from < workload.count(); from += Workload.FILL_COUNT)
        {
            kv.txn().Then(IntStream.range(from, Math.min(workload.count(), from + Workload.FILL_COUNT)).mapToObj(this::put)
                .toArray(Op[]::new)).commit().get(START_NS, TimeUnit.NANOSECONDS);
        }
    }

    /** Starts a watch that begins with the next put, and returns its client. */
    private Client watchAllKeys() throws InterruptedException, ExecutionException, TimeoutException
    {
        final long revision = kv.get(key(0)).get(START_NS, TimeUnit.NANOSECONDS).getHeader().getRevision();
        final Client watcher = Client.builder().endpoints(leader).build();
        watcher.getWatchClient().watch(ByteSequence.from(Workload.KEY_PREFIX, StandardCharsets.US_ASCII),
            WatchOption.builder().isPrefix(true).withRevision(revision + 1).build(),
            (response) -> response.getEvents().forEach((event) -> watchTimer.onEvent()), watchTimer::onWatchFailed);

        return watcher;
    }

    private Op put(final int number)
    {
        return Op.put(key(number), value, PutOption.DEFAULT);
    }

    private static ByteSequence key(final int number)
    {
        return ByteSequence.from(Workload.key(number));
    }

    @Override
    public void beginLoad(final LoadPlan plan)
    {
        watchTimer.reset();
    }

    @Override
    public boolean send(final long id)
    {
        final int number = workload.draw();
        final CompletableFuture<Boolean> isDone = switch (request)
        {
            case PUT, WATCHED_PUT -> kv.put(key(number), value).thenApply((response) -> true);
            case GET -> kv.get(key(number)).thenApply((response) -> 1 == response.getKvs().size()); // Linearizable by default.
            case TRANSACTION -> kv.txn().If(new Cmp(key(number), Cmp.Op.GREATER, CmpTarget.modRevision(0)))
                .Then(put(number), put(workload.drawOther(number))).commit().thenApply(TxnResponse::isSucceeded);
        };
        final CompletableFuture<Boolean> _ = isDone.handle((hasSucceeded, failure) ->
            completions.add(
            new Completion(id, null != failure ? failure.toString() : hasSucceeded ? null : "a key that was written earlier is " +
            "missing")));

        return true;
    }

    @Override
    public int poll()
    {
        int count = 0;
        while (report(completions.poll()))
        {
            count++;
        }

        return count;
    }

    /** Blocks instead of polling, to leave the CPUs to etcd. */
    @Override
    public void await(final long timeoutNs)
    {
        try
        {
            report(completions.poll(timeoutNs, TimeUnit.NANOSECONDS));
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new LoadException("interrupted while waiting for etcd", ex);
        }
    }

    private boolean report(final Completion end)
    {
        if (null != end && null == end.failure())
        {
            listener.onCompleted(end.id());
        }
        else if (null != end)
        {
            listener.onFailed(end.id(), end.failure());
        }

        return null != end;
    }

    @Override
    public List<StageFigures> stages()
    {
        return null == watchClient ? List.of() : watchTimer.stages();
    }

    @Override
    public Map<String, String> settings()
    {
        final Map<String, String> settings = PeersMain.commonSettings("etcd " + version);
        settings.put("members", members.endpoints().size() + ", each a process on loopback, with the default syncs");
        settings.put("client", "jetcd, by gRPC on one connection to the leader, and on another for a watch");

        return settings;
    }

    @Override
    public void close()
    {
        if (null != watchClient)
        {
            watchClient.close();
        }

        client.close();
        members.kill();
    }
}
