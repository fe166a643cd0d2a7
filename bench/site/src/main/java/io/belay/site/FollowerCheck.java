package io.belay.site;

import io.belay.bench.audit.Append;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadPosition;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Checks what three members with w.min=2 promise. Create it once that setting is in force on all nodes. */
final class FollowerCheck
{
    private static final long TIMEOUT_MS = 30_000;
    private static final int POLL_LIMIT = 4096;
    private static final List<String> APPLIED_TXIDS = List.of("belay_kv_applied_txid", "belay_runner_applied_txid");

    private final Site site;
    private final Monitor monitor;
    private final Timeline timeline;
    private final Workloads load;
    private final int firstAppend;
    private int checkCount;

    FollowerCheck(final Site site, final Monitor monitor, final Timeline timeline, final Workloads load)
    {
        this.site = site;
        this.monitor = monitor;
        this.timeline = timeline;
        this.load = load;
        firstAppend = load.trader().history().count();
    }

    /** Checks, under load, that the followers' readers and all replicas get beyond what the owners have now. */
    void checkCurrent() throws IOException, InterruptedException
    {
        final Map<Machine, Set<String>> followed = new HashMap<>();
        for (final String market : SiteSetup.MARKETS)
        {
            followed.computeIfAbsent(monitor.follower(market), (machine) -> new TreeSet<>()).add(market);
        }

        for (final Map.Entry<Machine, Set<String>> follower : followed.entrySet())
        {
            checkReader(follower.getKey(), follower.getValue());
        }

        checkReplicas();
        checkCount++;
    }

    /** A reader with only one server receives only what that node has stored. */
    private void checkReader(final Machine follower, final Set<String> markets) throws IOException, InterruptedException
    {
        final Map<String, ReadPosition> positions = new HashMap<>(load.reader().positions());
        positions.keySet().retainAll(markets);
        final Set<String> waiting = new TreeSet<>(markets);
        try (BelayReader reader = BelayReader.connect(new BelayReader.Context()
            .from(follower.host().address() + ":" + SiteSetup.READER_PORT).link(site.link("read"))
            .markets(markets.toArray(String[]::new)).positions(positions)))
        {
            if (!Wait.atMost(TIMEOUT_MS, () ->
            {
                reader.poll((frame) -> waiting.remove(frame.market()), POLL_LIMIT);
                return waiting.isEmpty();
            }))
            {
                timeline.fail(Check.FOLLOWERS, "a reader of the follower " + follower.name() + " got no new frame of " + waiting);
            }
        }
        catch (final RuntimeException ex)
        {
            timeline.fail(Check.FOLLOWERS, "a reader of the follower " + follower.name() + " has failed: " + ex);
        }
    }

    private void checkReplicas() throws IOException, InterruptedException
    {
        final List<String> nodes = site.members().stream().map(Machine::name).toList();
        for (final String metric : APPLIED_TXIDS)
        {
            final String byNode = "max by (node, shard, market) (" + metric + ")";
            final Map<Map<String, String>, Double> first = Prometheus.query(byNode);
            if (!Wait.atMost(TIMEOUT_MS, () -> laggingReplicas(metric, nodes, first, Prometheus.query(byNode)).isEmpty()))
            {
                timeline.failAll(Check.FOLLOWERS, laggingReplicas(metric, nodes, first, Prometheus.query(byNode)));
            }
        }
    }

    /** Describes the machines' replicas that are missing, or have not reached the txid that any other had at first. */
    static List<String> laggingReplicas(final String metric, final List<String> nodes,
        final Map<Map<String, String>, Double> first, final Map<Map<String, String>, Double> now)
    {
        final Set<String> failures = new TreeSet<>(first.isEmpty() ? Set.of("no replica reports " + metric) : Set.of());
        first.forEach((labels, txid) -> nodes.forEach((node) ->
        {
            final Map<String, String> replica = new TreeMap<>(labels);
            replica.put("node", node);
            if (now.getOrDefault(replica, -1.0) < txid)
            {
                failures.add(metric + replica + (now.containsKey(replica) ? " stays behind another replica's" : " is missing"));
            }
        }));

        return List.copyOf(failures);
    }

    /** Checks the outcomes, and that all replicas have applied the last write. Call it after the load has stopped. */
    void finish() throws IOException, InterruptedException
    {
        final List<Append> appends = load.trader().history().appends(firstAppend);
        timeline.failAll(Check.DISKS, DataCheck.twoDisks(appends));
        timeline.complete(Check.DISKS, appends.size() + " appends");
        checkReplicas();
        timeline.complete(Check.FOLLOWERS, "checked " + checkCount + " times");
    }
}
