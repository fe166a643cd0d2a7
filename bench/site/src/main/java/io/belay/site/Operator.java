package io.belay.site;

import io.belay.bench.demo.Transfer;
import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Causes the events, waits until the monitoring shows them, and repairs as the manual says. */
final class Operator
{
    private static final Pattern SECRETS = Pattern.compile("(?m)^secrets of .*(\\n(?!secrets of ).+)*");
    private static final long ALERT_TIMEOUT_MS = 90_000;
    private static final int CLOCK_ERROR_S = 30;
    /** Long enough for a stall to count as an outage. */
    private static final int CLOCK_ERROR_DURATION_S = HealthCheck.OUTAGE_SECONDS + 5;
    /** The time in which the replicas of a new market report it to the coordinators. */
    private static final int MARKET_REPORT_S = 3;
    private static final long DAMAGE_OFFSET = 2 << 20;
    /** A follower replaces a lost replica, which then counts as a follower that is down. */
    private static final String FOLLOWER_ALERT = "BelayFollowerDown";

    private final Site site;
    private final Monitor monitor;
    private final ListingCheck markets;
    private final Timeline timeline;
    private final SplittableRandom random;
    private final Map<Event, Integer> counts = new EnumMap<>(Event.class);
    private final Map<Event, Integer> firstMachines = new EnumMap<>(Event.class);
    private Event current;

    Operator(final Site site, final Monitor monitor, final ListingCheck markets, final Timeline timeline, final long seed)
    {
        this.site = site;
        this.monitor = monitor;
        this.markets = markets;
        this.timeline = timeline;
        random = new SplittableRandom(seed);
    }

    void perform(final Event event) throws IOException, InterruptedException
    {
        current = event;
        switch (event)
        {
            case RESTART_SERVICE -> restartServices();
            case UPGRADE_APPLICATION -> upgradeApplication();
            case STOP_APPLICATION -> stopApplication();
            case ROLL_MACHINES -> rollMachines();
            case KILL_MACHINE -> killMachine(inTurn(site.machines()));
            case REPLACE_DISK -> replaceDisk(inTurn(site.machines()));
            case FILL_DISK -> fillDisk(inTurn(site.nodes()));
            case DAMAGE_FILE -> damageFile(inTurn(site.members()));
            case PARTITION_LINK -> partition(inTurn(site.nodes()));
            case SET_CLOCK -> setClock(inTurn(site.machines()), 0 == count() % 2 ? CLOCK_ERROR_S : -CLOCK_ERROR_S);
            case ROTATE_SECRET -> rotateSecret();
            case MOVE_RANGE -> moveRange();
            case STOP_S3 -> stopS3();
            case KILL_FOLLOWER -> killMachine(monitor.follower(SiteSetup.QUOTES));
            case FREEZE_FOLLOWER -> freezeFollower(monitor.follower(SiteSetup.QUOTES));
            case REPLACE_FOLLOWER -> replaceFollower(monitor.follower(SiteSetup.QUOTES));
            case REPLACE_MACHINE -> replaceMachine(inTurn(site.machines()));
        }

        counts.merge(event, 1, Integer::sum);
        monitor.awaitRecovery();
        markets.lister().awaitDeletions(1);
    }

    /** Returns how often the current event has occurred before. */
    private int count()
    {
        return counts.getOrDefault(current, 0);
    }

    /** An event hits one of the pair first, and every machine before it hits one again. */
    private Machine inTurn(final List<Machine> machines)
    {
        return machines.get((firstMachines.computeIfAbsent(current, (event) -> random.nextInt(2)) + count()) % machines.size());
    }

    private <T> T oneOf(final List<T> choices)
    {
        return choices.get(random.nextInt(choices.size()));
    }

    private void announce(final String text)
    {
        timeline.begin(current.word(), text);
    }

    /** There are many services, so each event restarts three, one after another. */
    private void restartServices() throws IOException, InterruptedException
    {
        for (int i = 0; i < 3; i++)
        {
            final Machine machine = oneOf(site.machines());
            final String service = oneOf(machine.services());
            final String signal = oneOf(List.of("TERM", "KILL"));
            announce("SIG" + signal + " to " + service + " on " + machine.name());
            machine.restartService(service, signal);
            monitor.awaitRecovery();
        }
    }

    private void upgradeApplication() throws IOException, InterruptedException
    {
        announce("version " + site.installNextEngineVersion() + " of the matching engine, last on the primary");
        for (final Machine machine :
            site.members().stream().sorted(Comparator.comparing((each) -> monitor.isOwner(each, SiteSetup.ORDERS))).toList())
        {
            machine.stopProgram(Site.ENGINE);
            machine.startProgram(Site.ENGINE);
            monitor.awaitRecovery();
        }
    }

    private void stopApplication() throws IOException, InterruptedException
    {
        announce("all replicas of the matching engine");
        for (final Machine machine : site.members())
        {
            machine.stopProgram(Site.ENGINE);
        }

        expectOutage("BelayStateMachineDown");
        for (final Machine machine : site.members())
        {
            machine.startProgram(Site.ENGINE);
        }
    }

    private void rollMachines() throws IOException, InterruptedException
    {
        for (final Machine machine : site.machines())
        {
            announce("stop and start " + machine.name());
            machine.stop();
            machine.start();
            monitor.awaitRecovery();
        }
    }

    private void killMachine(final Machine machine) throws IOException, InterruptedException
    {
        announce("cut the power of " + machine.name());
        machine.cutPower();
        expectOutage("BelayMetricsDown");
        expectProgressWithout(machine);
        machine.start();
    }

    private void replaceDisk(final Machine machine) throws IOException, InterruptedException
    {
        announce("start " + machine.name() + " on an empty disk");
        machine.stop();
        machine.replaceDisk();
        expectOutage(site.hasFollower() ? FOLLOWER_ALERT :
            site.nodes().contains(machine) ? "BelayMarketsOnOneDisk" : "BelayCoordinatorAway");
        machine.start();
    }

    private void freezeFollower(final Machine machine) throws IOException, InterruptedException
    {
        announce("SIGSTOP to the node on " + machine.name());
        machine.freezeNode(true);
        expectOutage(FOLLOWER_ALERT);
        expectProgressWithout(machine);
        machine.freezeNode(false);
    }

    private void replaceFollower(final Machine machine) throws IOException, InterruptedException
    {
        announce("destroy " + machine.name() + ", and start an empty machine in its place");
        machine.cutPower();
        machine.replaceDisk();
        expectOutage(FOLLOWER_ALERT);
        expectProgressWithout(machine);
        machine.start();
    }

    private void replaceMachine(final Machine machine) throws IOException, InterruptedException
    {
        final Replacement replacement = new Replacement(site, monitor, timeline, machine);
        announce("destroy " + machine.name() + ", reload the others, and start the new node " + replacement.newName());
        // A market that loses a replica for good during its creation may have to be deleted with --force.
        markets.lister().suspendCreation();
        TimeUnit.SECONDS.sleep(MARKET_REPORT_S);
        machine.cutPower();
        machine.replaceDisk();
        expectOutage(FOLLOWER_ALERT);
        expectProgressWithout(machine);
        replacement.reloadOthers();
        markets.lister().resumeCreation();
        machine.start();
        monitor.awaitRecovery();
        replacement.removeOldNode();
        replacement.moveMarkets();
    }

    /** A node that reuses its journal files may need no free space, so this is not always an outage. */
    private void fillDisk(final Machine machine) throws IOException, InterruptedException
    {
        announce("on " + machine.name());
        machine.host().fill(machine.disk());
        expectAlert("BelayDiskFillsUp");
        TimeUnit.SECONDS.sleep(random.nextInt(30));
        expectProgressWithout(machine);
        machine.host().free(machine.disk());
    }

    private void damageFile(final Machine machine) throws IOException, InterruptedException
    {
        announce("one byte of a sealed journal file on " + machine.name());
        Wait.require(() -> null != newestSealedFile(machine) && !monitor.latest().alerts().contains("BelayDamageFound"),
            () -> "there is no sealed file, or the alert about earlier damage still fires");
        final Path path = newestSealedFile(machine);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rws"))
        {
            file.seek(DAMAGE_OFFSET);
            final int original = file.read();
            file.seek(DAMAGE_OFFSET);
            file.write(~original);
        }

        expectAlert("BelayDamageFound");
        monitor.awaitRecovery();
        machine.shell().belay("verify", machine.dataDirectory().toString());
    }

    /** Returns a sealed file of the running node, or null. A file that was sealed early may have no entries at the offset. */
    private static Path newestSealedFile(final Machine machine) throws IOException
    {
        return JournalFiles.open(machine.journal()).cycles().stream()
            .filter((cycle) -> cycle.path().getParent().endsWith("queue"))
            .filter((cycle) -> null != cycle.summary() && cycle.summary().bytesLength() > DAMAGE_OFFSET)
            .max(Comparator.comparingLong(Cycle::firstSequence)).map(Cycle::path).orElse(null);
    }

    /** The office still reaches all machines, so its clients must find out which of them can serve them. */
    private void partition(final Machine machine) throws IOException, InterruptedException
    {
        final List<Machine> others = site.machines().stream().filter((other) -> !other.equals(machine)).toList();
        final List<Machine> unreachable = random.nextBoolean() ? others : List.of(peerOf(machine, others));
        announce(machine.name() + " from " + unreachable.stream().map(Machine::name).collect(Collectors.joining(" and ")));
        for (final Machine other : unreachable)
        {
            machine.host().dropPacketsFrom(other.host());
            other.host().dropPacketsFrom(machine.host());
        }

        expectOutage(site.hasFollower() ? FOLLOWER_ALERT : "BelayMarketsOnOneDisk", "BelayMarketsDown");
        if (unreachable.size() > 1)
        {
            expectProgressWithout(machine);
        }

        site.healNetwork();
    }

    /** Returns a node with which a machine replicates. A standby and a follower replicate only with their owner. */
    private Machine peerOf(final Machine machine, final List<Machine> others)
    {
        final List<Machine> nodes = others.stream().filter(site.nodes()::contains).toList();

        return !site.hasFollower() || monitor.isOwner(machine, SiteSetup.QUOTES) ? oneOf(nodes) :
            nodes.stream().filter((node) -> monitor.isOwner(node, SiteSetup.QUOTES)).findFirst().orElse(nodes.get(0));
    }

    private void setClock(final Machine machine, final int seconds) throws IOException, InterruptedException
    {
        announce(machine.name() + " is " + Math.abs(seconds) + " s " + (seconds > 0 ? "ahead" : "behind") + " for " +
            CLOCK_ERROR_DURATION_S + " s");
        machine.setClockOffset(seconds);
        TimeUnit.SECONDS.sleep(CLOCK_ERROR_DURATION_S);
        machine.setClockOffset(0);
    }

    private void rotateSecret() throws IOException, InterruptedException
    {
        announce("the nodes' secret, in three steps");
        final String file = Files.readString(site.office().configFile(SiteSetup.SECRET));
        final String old = file.substring(0, file.indexOf('\n') + 1);
        final String fresh = SiteSetup.newSecret(site.office());
        for (final String lines : List.of(old + fresh, fresh + old, fresh))
        {
            final List<String> before = secretsInStatus();
            site.office().writeConfigFile(SiteSetup.SECRET, file.replace(old, lines));
            for (final Machine machine : site.machines())
            {
                machine.shell().writeConfigFile(SiteSetup.SECRET, file.replace(old, lines));
            }

            Wait.require(() ->
            {
                final List<String> after = secretsInStatus();
                return 1 == after.size() && !after.equals(before);
            }, () -> "'cluster status' does not show the same new secrets for all machines");
        }
    }

    private List<String> secretsInStatus() throws IOException, InterruptedException
    {
        return secretsIn(site.office().tryBelay("cluster", "status").output());
    }

    /** Returns the text of each group of members with the same secrets, which may be wrapped over several lines. */
    static List<String> secretsIn(final String status)
    {
        return SECRETS.matcher(status).results().map((group) -> group.group().replaceAll("\\s+", " ")).toList();
    }

    private void moveRange() throws IOException, InterruptedException
    {
        final Machine machine = oneOf(site.nodes());
        final String command = 0 == count() % 2 ? "split" : "merge";
        announce(command + " in the middle of the busiest accounts, from " + machine.name());
        machine.shell().belay("kv", command, Transfer.accountKey(85));
    }

    private void stopS3() throws IOException, InterruptedException
    {
        announce("until the backup is reported as late or unknown");
        site.s3().stop();
        // An uploader that has not listed the bucket since its start does not know the backup's age.
        expectOutage("BelayBackupOld", "BelayBackupUnknown");
        site.s3().start();
    }

    private void expectAlert(final String... anyOf) throws IOException, InterruptedException
    {
        if (!Wait.atMost(ALERT_TIMEOUT_MS, () -> Stream.of(anyOf).anyMatch(monitor.latest().alerts()::contains)))
        {
            timeline.fail(Check.HEALTH, String.join(" or ", anyOf) + " did not fire: " + monitor.latest().healthText());
        }
    }

    private void expectOutage(final String... anyOf) throws IOException, InterruptedException
    {
        expectAlert(anyOf);
        if (!Wait.atMost(5_000, () -> monitor.latest().showsProblem()))
        {
            timeline.fail(Check.HEALTH, "'cluster status' showed no problem");
        }
    }

    /** The loss of one machine may stop only the workloads that run on it, or depend on such a workload. */
    private void expectProgressWithout(final Machine machine) throws IOException, InterruptedException
    {
        final double start = timeline.now();
        final List<String> excused = new ArrayList<>(List.of(RedisWriter.workload(machine)));
        excused.addAll(machine.equals(site.pair().get(0)) ? List.of("appends", "reader") : List.of());
        final Supplier<List<String>> stalled = () ->
            HealthCheck.stalledWorkloads(timeline.samplesSince(start)).stream().filter((name) -> !excused.contains(name))
                .toList();
        Wait.atMost(45_000, () -> stalled.get().isEmpty());
        stalled.get().forEach(
            (name) -> timeline.fail(Check.RECOVERY, "the workload " + name + " did not continue without " + machine.name()));
    }
}
