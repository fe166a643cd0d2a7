package io.belay.site;

import io.belay.bench.result.BenchJson;
import io.belay.support.thread.Daemons;

import java.io.IOException;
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
    private volatile Workloads workloads;
    private volatile Status status = Status.UNKNOWN;
    private volatile double statusTime;
    private volatile Sample latest = new Sample(0, Sample.UNKNOWN, List.of(), Set.of(Sample.UNKNOWN), Map.of(), List.of());

    /** A line of {@code belay cluster status --format json}. */
    private record Status(String verdict, List<String> reasons, List<Market> markets)
    {
        static final Status UNKNOWN = new Status(Sample.UNKNOWN, List.of(), List.of());
    }

    private record Market(String market, String owner)
    {
    }

    Monitor(final Site site, final Timeline timeline)
    {
        this.site = site;
        this.timeline = timeline;
    }

    void start() throws IOException
    {
        Prometheus.start(site);
        site.office().startWithoutLog("status", site.office().installation().belay(
            List.of("cluster", "status", "--watch", "--format=json", "--interval=1s")), this::onStatusLine);
        thread.start();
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
        return status.markets().contains(new Market(market, machine.name()));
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
        final AtomicReference<Sample> lastUnhealthy = new AtomicReference<>(latest);
        Wait.require(() ->
        {
            final Sample sample = latest;
            for (final Machine machine : site.machines())
            {
                machine.restartExitedPrograms();
                if (!machine.isReady() || !sample.isWell() || sample.hasCurrentAlert())
                {
                    lastUnhealthy.set(sample);
                }
            }

            return sample.time() - lastUnhealthy.get().time() >= HEALTHY_SECONDS && stalledWorkloads().isEmpty();
        }, () -> "the site has not recovered: " + latest.healthText() + "; the stalled workloads are " + stalledWorkloads());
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
