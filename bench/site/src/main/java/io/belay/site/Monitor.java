package io.belay.site;

import io.belay.bench.result.BenchJson;
import io.belay.support.child.ChildProcess;
import io.belay.support.thread.Daemons;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Samples the site's health, the workloads' progress and the resources, on a thread of its own. */
final class Monitor implements AutoCloseable
{
    private static final int STATUS_AGE_MAX_S = 10;
    private static final int SAMPLES_PER_USAGE = 5;
    private static final int HEALTHY_SECONDS = 4;

    private final Site site;
    private final Timeline timeline;
    private final Thread thread = Daemons.create("monitor", this::run);
    private ChildProcess statusCommand;
    private boolean isSiteChanging;
    private volatile Workloads workloads;
    private volatile Status status = Status.UNKNOWN;
    private volatile double statusTime;
    private volatile Sample latest = new Sample(0, Sample.UNKNOWN, List.of(), Set.of(Sample.UNKNOWN), Map.of(), List.of());

    /** A line of {@code belay cluster status --format json}. */
    private record Status(String verdict, List<String> reasons, List<Market> markets)
    {
        static final Status UNKNOWN = new Status(Sample.UNKNOWN, List.of(), List.of());

        boolean isLiveOnTwoDisks()
        {
            return SiteSetup.MARKET_COUNT == markets.stream().filter(Market::isLiveOnTwoDisks)
                .filter((each) -> !each.market().startsWith(SiteSetup.CREATED_PREFIX)).count();
        }
    }

    private record Market(String market, String state, Integer w, String owner, String standby)
    {
        boolean isLiveOnTwoDisks()
        {
            return "LIVE".equals(state) && Integer.valueOf(2).equals(w);
        }
    }

    Monitor(final Site site, final Timeline timeline)
    {
        this.site = site;
        this.timeline = timeline;
    }

    void start() throws IOException
    {
        Prometheus.start(site);
        restartStatus();
        thread.start();
    }

    /** The status command reads the office's configuration only when it starts. */
    void restartStatus() throws IOException
    {
        CloseHelper.close(statusCommand);
        statusCommand = site.office().startWithoutLog("status", site.office().installation().belay(
            List.of("cluster", "status", "--watch", "--format=json", "--interval=1s")), this::onStatusLine);
    }

    /**
     * While the machines have an old version or different configurations, the site need not be healthy. It has then recovered
     * once all configured markets are live at W=2.
     */
    void setSiteChanging(final boolean isChanging)
    {
        isSiteChanging = isChanging;
    }

    private void onStatusLine(final String line)
    {
        if (line.startsWith("{"))
        {
            status = BenchJson.ofLine(line, Status.class);
            statusTime = timeline.now();
        }
        else
        {
            timeline.log("office status", line);
        }
    }

    /** Selects the workloads that must make progress; null for none. */
    void watch(final Workloads current)
    {
        workloads = current;
    }

    Sample latest()
    {
        return latest;
    }

    boolean isOwner(final Machine machine, final String market)
    {
        return status.markets().stream().anyMatch((each) -> each.market().equals(market) && machine.name().equals(each.owner()));
    }

    /** Waits until the status shows a market at W=2, and returns the member that is neither its owner nor its standby. */
    Machine follower(final String market) throws IOException, InterruptedException
    {
        final List<Market> found = new ArrayList<>();
        Wait.require(() -> found.addAll(
            status.markets().stream().filter((each) -> each.market().equals(market) && each.isLiveOnTwoDisks()).toList()),
            () -> market + " is not live at W=2: " + latest.healthText());
        final Market roles = found.get(0);

        return site.members().stream()
            .filter((each) -> !each.name().equals(roles.owner()) && !each.name().equals(roles.standby()))
            .findFirst().orElseThrow();
    }

    private void run() throws InterruptedException
    {
        for (int number = 0; ; number++)
        {
            final Set<String> alerts = alerts();
            final Workloads watched = workloads;
            final Status current = timeline.now() - statusTime > STATUS_AGE_MAX_S ? Status.UNKNOWN : status;
            final Sample sample = new Sample(timeline.now(), current.verdict(), current.reasons(), alerts,
                null == watched ? Map.of() : watched.counts(), null == watched ? List.of() : watched.trader().takeLatencyMs());
            if (!sample.healthText().equals(latest.healthText()))
            {
                timeline.log("health", sample.healthText());
            }

            latest = sample;
            timeline.add(sample);
            if (0 == number % SAMPLES_PER_USAGE)
            {
                timeline.add(Usage.of(site, sample));
            }

            TimeUnit.SECONDS.sleep(1);
        }
    }

    private Set<String> alerts()
    {
        try
        {
            return Prometheus.firingAlerts();
        }
        catch (final IOException ex)
        {
            timeline.log("office prometheus", ex.toString());
            return Set.of(Sample.UNKNOWN);
        }
    }

    /** Waits until the site has been healthy for some seconds, in which every workload has made progress. */
    void awaitRecovery() throws IOException, InterruptedException
    {
        awaitRecovery(HEALTHY_SECONDS);
    }

    void awaitRecovery(final int healthySeconds) throws IOException, InterruptedException
    {
        final AtomicReference<Sample> lastUnhealthy = new AtomicReference<>(latest);
        final double start = timeline.now();
        // Three machines with all services saturate a few cores. A JVM then needs up to 80 s to start.
        Wait.require((site.hasFollower() && CpuSharing.HAS_FEW_CORES ? 2 : 1) * Wait.TIMEOUT_MS, () ->
        {
            final Sample sample = latest;
            final boolean isHealthy = isSiteChanging ? status.isLiveOnTwoDisks() : sample.isWell() && !sample.hasCurrentAlert();
            for (final Machine machine : site.machines())
            {
                machine.restartExitedPrograms();
                if (!machine.isReady() || !isHealthy)
                {
                    lastUnhealthy.set(sample);
                }
            }

            return sample.time() - lastUnhealthy.get().time() >= healthySeconds && stalledWorkloads().isEmpty();
        }, () -> "the site has not recovered: " + latest.healthText() + "; the stalled workloads are " + stalledWorkloads());
        timeline.log("test", "the site has recovered after " + (int)(timeline.now() - start) + " s");
    }

    private Set<String> stalledWorkloads()
    {
        return HealthCheck.stalledWorkloads(timeline.samplesSince(timeline.now() - HEALTHY_SECONDS));
    }

    @Override
    public void close()
    {
        thread.interrupt();
    }
}
