package io.belay.node.runtime;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.belay.fanout.LiveLogWriter;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.internal.Damage;
import io.belay.journal.internal.ScrubListener;
import io.belay.journal.internal.Scrubber;
import io.belay.node.NodeConfig;
import io.belay.node.history.Event;
import io.belay.node.status.NodeErrors;
import io.belay.replication.Replication;
import io.belay.replication.SnapshotAgent;
import io.belay.replication.internal.repair.RepairAgent;
import io.belay.wake.TwoRateIdleStrategy;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemEpochClock;

/** Runs the node's {@link Scrubber}, and reports its findings in the log, the event log and the counters. */
final class ScrubAgent implements Agent, ScrubListener
{
    /** A short interval makes the passes continuous, and does not make them overdue. */
    private static final long PASS_MS_MIN = TimeUnit.DAYS.toMillis(7);
    private static final long LONG_PARK_NS = TimeUnit.MILLISECONDS.toNanos(Scrubber.LONG_IDLE_MS);

    private final long intervalMs;
    private final Scrubber scrubber;
    private final RepairAgent repairAgent;
    private final SnapshotAgent snapshotAgent;
    private final LiveLogWriter live;
    private final FileSnapshotStore snapshots;
    private final Reporting reporting;
    private final Map<Path, Long> foundNsByFile = new HashMap<>();

    /** Where the findings go. */
    record Reporting(NodeErrors errors, NodeEventLog events, NodeGauges gauges, LongFunction<String> marketNames)
    {
    }

    ScrubAgent(
        final NodeConfig config,
        final ChronicleJournal journal,
        final FileSnapshotStore snapshots,
        final Replication replication,
        final LiveLogWriter live,
        final Reporting reporting)
    {
        this.live = live;
        this.snapshots = snapshots;
        this.reporting = reporting;
        intervalMs = config.scrubIntervalMs();
        scrubber = new Scrubber(journal, snapshots, config.directory(), intervalMs, SystemEpochClock.INSTANCE, this);
        repairAgent = replication.enableRepair(scrubber::repairs);
        snapshotAgent = replication.snapshots();
        snapshotAgent.onSuspectSnapshot(scrubber::checkNow);
        live.announceRepairs();
    }

    /** Returns the agent that fetches the entries for the repairs, on another thread. */
    RepairAgent repairAgent()
    {
        return repairAgent;
    }

    IdleStrategy idleStrategy()
    {
        return new TwoRateIdleStrategy(TimeUnit.MILLISECONDS.toNanos(Scrubber.IDLE_MS), LONG_PARK_NS)
        {
            @Override
            protected boolean isWorkExpected(final long parkNumber)
            {
                return scrubber.hasWork();
            }
        };
    }

    @Override
    public int doWork()
    {
        final long unreadable = live.takeUnreadableSequence();
        if (unreadable > 0)
        {
            scrubber.checkNow(unreadable);
        }
        else if (unreadable < 0)
        {
            // A reader reports a damaged snapshot as the market's id with the sign bit set.
            snapshots.marketIds().stream().filter((id) -> unreadable == (id | Long.MIN_VALUE))
                .map((id) -> snapshots.newest(id, 0)).filter(Objects::nonNull).forEach(scrubber::checkNow);
        }

        final boolean wasPaused = scrubber.isPaused();
        final int work = scrubber.doWork();
        if (scrubber.isPaused() && !wasPaused)
        {
            reporting.errors.note("scrubbing is paused until the journal's file " + Scrubber.PAUSE_FILE + " is removed");
        }

        reporting.gauges.scrubber(scrubber);

        return work;
    }

    @Override
    public void onDamage(final Damage damage)
    {
        foundNsByFile.putIfAbsent(damage.file(), System.nanoTime());
        reporting.gauges.scrubber(scrubber);
        reporting.errors.onError(new CorruptJournalException(damage.message()));
        log(Event.Kind.DAMAGED, damage, damage.file() + " is damaged", damage.message(), 0);
        refreshSnapshots(damage);
    }

    private void refreshSnapshots(final Damage damage)
    {
        if (Damage.Kind.SNAPSHOT == damage.kind())
        {
            damage.marketIds().stream().filter(snapshots.marketIds()::contains).forEach(snapshotAgent::onSnapshotsChanged);
        }
    }

    @Override
    public void onRepaired(final Damage damage)
    {
        onResolved(damage, Damage.Kind.SNAPSHOT == damage.kind() ? "has been replaced" : "has been repaired");
    }

    @Override
    public void onDeleted(final Damage damage)
    {
        onResolved(damage, "is no longer retained, and needs no repair");
    }

    private void onResolved(final Damage damage, final String outcome)
    {
        final Long foundNs = foundNsByFile.remove(damage.file());
        final String text = damage.file() + " " + outcome;
        reporting.errors.onCleared(new CorruptJournalException(damage.message()), text);
        log(Event.Kind.REPAIRED, damage, text, "", null == foundNs ? 0 : System.nanoTime() - foundNs);
        repairAgent.onFileRepaired();
        refreshSnapshots(damage);
    }

    private void log(final Event.Kind kind, final Damage damage, final String what, final String cause, final long durationNs)
    {
        reporting.events.addForMarkets(kind, marketNames(damage), what, cause, durationNs);
    }

    private List<String> marketNames(final Damage damage)
    {
        return damage.marketIds().stream().map(reporting.marketNames::apply).filter(Objects::nonNull).sorted().toList();
    }

    /** Describes the damage that has not been repaired, or returns null if there is none. Thread-safe. */
    String repairProblem()
    {
        final List<Damage> all = scrubber.damage();

        return all.isEmpty() ? null : (all.size() > 1 ? all.size() + " files are damaged. " : "") + all.get(0).message() +
            (repairAgent.lacksPeer() ? " No other node of version 0.4.0 or later is reachable." : "");
    }

    /** Returns why scrubbing has failed or is overdue, or null if neither is the case. Thread-safe. */
    String scrubProblem()
    {
        final String failure = scrubber.problem();

        return null != failure ? failure :
            overdue(scrubber.passStartMs(), scrubber.lastPassMs(), intervalMs, System.currentTimeMillis());
    }

    static String overdue(final long passStartMs, final long lastPassMs, final long intervalMs, final long nowMs)
    {
        return passStartMs <= lastPassMs || nowMs - passStartMs <= Math.max(intervalMs, PASS_MS_MIN) ? null :
            "the pass that started at " + Instant.ofEpochMilli(passStartMs) + " is overdue. Remove the journal's file " +
            Scrubber.PAUSE_FILE + " if there is one, check the speed of the disk, " +
            "reduce retention, or raise belay.journal.scrub.interval";
    }

    @Override
    public void onClose()
    {
        scrubber.onClose();
    }

    @Override
    public String roleName()
    {
        return "belay-scrubber";
    }
}
