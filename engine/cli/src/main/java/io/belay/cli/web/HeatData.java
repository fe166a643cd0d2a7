package io.belay.cli.web;

import io.belay.cli.kv.HeatJson;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.kv.BelayStore;
import io.belay.kv.KeyHeat;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.Settings;
import io.belay.support.internal.log.Loggers;
import io.belay.support.text.JsonLine;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Supplies the dashboard's heat maps as JSON, as a client of each store that never writes. It has its own path, so a slow store
 * does not delay the rest of the page. Stores are asked only on request, and the result is cached.
 */
final class HeatData implements AutoCloseable
{
    private static final int MINUTES = 30;
    private static final long CACHE_TTL_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Attempts to connect are rare, because the driver keeps the buffers of each until a hung replica has read them. */
    private static final long RECONNECT_NS = TimeUnit.MINUTES.toNanos(1);

    private final MonitoredNodes nodes;
    private final List<String> configured;
    private final boolean isRemote;
    private final boolean showsKeys;
    private final Map<String, BelayStore> clients = new HashMap<>();
    private final Map<String, Failure> connectFailures = new HashMap<>();
    private String json;
    private long refreshedNs;

    private record Failure(long timeNs, String message)
    {
    }

    HeatData(final Settings settings, final MonitoredNodes nodes, final boolean showsKeys)
    {
        this.nodes = nodes;
        this.showsKeys = showsKeys;
        configured = List.copyOf(settings.between("belay.kv.", ".markets"));
        isRemote = !settings.between("belay.node.", ".kv").isEmpty();
    }

    synchronized String json()
    {
        if (null == json || System.nanoTime() - refreshedNs >= CACHE_TTL_NS)
        {
            final JsonLine line = new JsonLine();
            line.objects("stores", List.copyOf(driversByStore().entrySet()),
                (store) -> addStore(line, store.getKey(), store.getValue()));
            json = line.take();
            refreshedNs = System.nanoTime();
        }

        return json;
    }

    /** Without configured stores, it returns those that have used the media driver of a node. */
    private Map<String, Path> driversByStore()
    {
        final Map<String, Path> drivers = new TreeMap<>();
        nodes.sample().stream().filter((node) -> null != node.status()).map((node) -> Path.of(node.status().aeronDirectory()))
            .forEach((driver) -> (configured.isEmpty() ? StoreStreams.replicasAt(driver).keySet() : configured)
                .forEach((store) -> drivers.putIfAbsent(store, driver)));

        return drivers;
    }

    private void addStore(final JsonLine line, final String store, final Path driver)
    {
        line.text("store", store);
        final BelayStore client = clients.computeIfAbsent(store, (name) -> connect(name, driver));
        if (null == client)
        {
            line.text("error", connectFailures.get(store).message);
            return;
        }

        try
        {
            final KeyHeat heat = client.shards().heat(MINUTES);
            line.nested("views", Stream.of(KeyHeat.Measure.values())
                .map((measure) -> HeatJson.forDisplay(store, heat, measure, showsKeys)).toList());
        }
        catch (final StoreException ex)
        {
            line.text("error", ex.getMessage());
            if (Result.NO_DRIVER == ex.result())
            {
                CloseHelper.quietClose(clients.remove(store));
            }
        }
    }

    /** Returns null after a failure, which is then in {@link #connectFailures}. */
    private BelayStore connect(final String store, final Path driver)
    {
        final Failure failure = connectFailures.get(store);
        if (null != failure && System.nanoTime() - failure.timeNs < RECONNECT_NS)
        {
            return null;
        }

        try
        {
            return BelayStore.connect(new BelayStore.Context(store).aeronDirectoryName(driver.toString()).remote(isRemote)
                .connectTimeoutNs(TIMEOUT_NS).timeoutNs(TIMEOUT_NS).errorHandler(Loggers.debugHandler(HeatData.class)));
        }
        catch (final StoreException | IllegalArgumentException ex)
        {
            connectFailures.put(store, new Failure(System.nanoTime(), ex.getMessage()));
            return null;
        }
    }

    @Override
    public synchronized void close()
    {
        CloseHelper.quietCloseAll(clients.values());
        clients.clear();
    }
}
