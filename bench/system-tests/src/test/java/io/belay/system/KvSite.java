package io.belay.system;

import static io.belay.node.Cluster.ALPHA;
import static io.belay.node.Cluster.BETA;
import static io.belay.system.KvSite.assertRefused;
import static io.belay.system.Site.BTC;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.cli.common.KvSettings;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.CopyStatus;
import io.belay.kv.Result;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.kv.Statistic;
import io.belay.kv.StoreException;
import io.belay.kv.Watch;
import io.belay.kv.serve.StoreProcess;
import io.belay.node.Cluster;
import io.belay.node.Settings;
import io.belay.transport.Await;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A pair of nodes with key-value stores, each on a market of its name, and the processes that serve them. */
public final class KvSite implements AutoCloseable
{
    public static final String STORE = "limits";
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    final Site site;
    public final Cluster cluster;
    private final List<String> words = new CopyOnWriteArrayList<>();
    private final Map<String, StoreProcess> processes = new HashMap<>();
    private final List<BelayStore> clients = new ArrayList<>();

    public KvSite(final Path directory, final String... stores)
    {
        site = new Site(directory);
        cluster = configure(site.cluster, stores);
    }

    static Cluster configure(final Cluster cluster, final String... stores)
    {
        for (final String store : stores)
        {
            cluster.with("belay.kv." + store + ".markets", store).with("belay.kv." + store + ".size", "64m");
        }

        return cluster.with("belay.markets", BTC + "," + String.join(",", stores));
    }

    /** Gives the only store further markets, which a split can turn into shards. */
    public KvSite withSpareMarkets(final String... markets)
    {
        final String all = STORE + "," + String.join(",", markets);
        cluster.with("belay.kv." + STORE + ".markets", all).with("belay.markets", BTC + "," + all);

        return this;
    }

    /** Both nodes, and their stores in this process. */
    public KvSite start()
    {
        site.startNodes();
        serve(ALPHA);
        serve(BETA);

        return this;
    }

    public StoreProcess serve(final String node)
    {
        processes.put(node, serve(cluster.properties(node), (text) -> words.add(node + ": " + text)));

        return processes.get(node);
    }

    static StoreProcess serve(final Properties properties, final Consumer<String> words)
    {
        try
        {
            return new StoreProcess(new KvSettings(Settings.of(properties)).process(), words);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    public void stopServing(final String node)
    {
        processes.remove(node).close();
    }

    /** Not waited for. */
    Child serveInChild(final String node)
    {
        return site.start("kv", "serve", "--config", cluster.file(node).toString());
    }

    Path folderOf(final String node, final String store)
    {
        return cluster.directoryOf(node).resolve("kv").resolve(store);
    }

    /** With timeouts that a loaded machine does not reach. */
    BelayStore.Context context(final String store)
    {
        return new BelayStore.Context(store).aeronDirectoryName(cluster.aeronDirectory()).timeoutNs(TIMEOUT_NS)
            .connectTimeoutNs(TIMEOUT_NS);
    }

    public BelayStore connect(final String store)
    {
        return connect(context(store));
    }

    BelayStore connect(final BelayStore.Context context)
    {
        final BelayStore client = BelayStore.connect(context);
        clients.add(client);

        return client;
    }

    void closeClients()
    {
        CloseHelper.closeAll(clients);
        clients.clear();
    }

    /** Plans a change of the shards, and waits until it is complete. */
    static void change(final BelayStore store, final Function<ShardPlanner, ShardPlan> plan)
    {
        store.shards().execute(plan.apply(store.shards().planner()), (map) -> { });
    }

    /** Until both copies serve, and are at the same frame. Answers alpha's. */
    public static CopyStatus awaitEqual(final BelayStore store)
    {
        final Map<String, CopyStatus> copies = new TreeMap<>();
        Await.until("both copies are at one frame", () ->
        {
            copies.putAll(store.status());

            return Stream.of(ALPHA, BETA).map(copies::get).allMatch((copy) -> null != copy && copy.isReady()) &&
                copies.get(ALPHA).txid() == copies.get(BETA).txid();
        }, () -> copies);
        assertEquals(copies.get(ALPHA).digest(), copies.get(BETA).digest(), copies::toString);
        assertEquals(copies.get(ALPHA).usedBytes(), copies.get(BETA).usedBytes(), copies::toString);

        return copies.get(ALPHA);
    }

    /** Returns a statistic of a replica, once the replica reports it. */
    static long statistic(final BelayStore store, final String node, final Statistic statistic)
    {
        final List<Long> values = new ArrayList<>();
        Await.until(node + " reports " + statistic, () ->
        {
            Optional.ofNullable(store.statistics().get(node)).ifPresent((all) -> all.get(statistic).ifPresent(values::add));

            return !values.isEmpty();
        });

        return values.get(0);
    }

    /** Polls a watch until it has returned at least a number of changes. */
    static List<Change> take(final Watch watch, final int count)
    {
        final List<Change> changes = new ArrayList<>();
        while (changes.size() < count)
        {
            assertTrue(changes.addAll(watch.poll(TIMEOUT_NS)), () -> "only " + changes.size() + " of " + count + " changes");
        }

        return changes;
    }

    /** Repeats a submission while it meets back pressure, and returns its ticket. */
    static long submit(final BelayStore store, final LongSupplier submission)
    {
        long ticket;
        while (BelayStore.TRY_LATER == (ticket = submission.getAsLong()))
        {
            store.await(TIMEOUT_NS);
        }

        return ticket;
    }

    static void awaitResponses(final BelayStore store)
    {
        while (store.inFlight() > 0)
        {
            store.await(TIMEOUT_NS);
        }
    }

    /** Runs a call on a new thread, and returns once that thread is inside a method with the given name. */
    static Thread startAndAwaitMethod(final FutureTask<?> call, final String method)
    {
        final Thread thread = new Thread(call);
        thread.start();
        Await.until("the thread is in " + method, () -> call.isDone() ||
            Arrays.stream(thread.getStackTrace()).anyMatch((frame) -> method.equals(frame.getMethodName())));

        return thread;
    }

    /** Throws a checked exception where none is declared, as code in Kotlin or Scala can. */
    @SuppressWarnings("unchecked")
    static <T extends Throwable> void throwUnchecked(final Throwable thrown) throws T
    {
        throw (T)thrown;
    }

    static byte[] bytes(final String text)
    {
        return text.getBytes(UTF_8);
    }

    public static <T extends Throwable> T assertRefused(final Class<T> type, final String words, final Executable call)
    {
        final T refusal = assertThrows(type, call);
        assertTrue(refusal.getMessage().contains(words), () -> "'" + words + "' in " + refusal);

        return refusal;
    }

    static void assertFails(final Result result, final String words, final Executable call)
    {
        final StoreException failure = assertRefused(StoreException.class, words, call);
        assertEquals(result, failure.result(), failure::toString);
    }

    /** For a call with a short timeout, which on a busy machine may run out at an earlier step. */
    static void awaitFailure(final Result result, final String words, final Executable call)
    {
        final List<StoreException> failures = new ArrayList<>();
        Await.until(result + " and '" + words + "'", () ->
        {
            failures.add(0, assertThrows(StoreException.class, call));

            return result == failures.get(0).result() && failures.get(0).getMessage().contains(words);
        }, () -> failures.get(0));
    }

    String said()
    {
        return String.join("\n", words) + "\n" + site.said();
    }

    void awaitSaid(final String text)
    {
        Await.until("'" + text + "' is said", () -> said().contains(text), this::said);
    }

    @Override
    public void close()
    {
        closeClients();
        CloseHelper.closeAll(processes.values());
        site.close();
    }
}
