package io.belay.site;

import io.belay.bench.result.BenchJson;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Replaces a destroyed member with a node that has a new name and id, by the steps of the runbook. The new machine takes the old
 * one's address and coordinator, because the coordinators' members change only with a restart.
 */
final class Replacement
{
    /** One market for each kind of client. */
    private static final List<String> MOVED_MARKETS =
        List.of(SiteSetup.QUOTES, SiteSetup.FEED, SiteSetup.STORE + "-1", SiteSetup.ORDERS);
    private static final int RETRY_SECONDS = 2;

    private final Site site;
    private final Monitor monitor;
    private final Timeline timeline;
    private final Machine machine;
    private final List<Machine> others;
    private final int oldId;
    private final int newId;

    /** The output of {@code belay config reload --format json}. */
    private record Reload(List<String> needsRestart)
    {
    }

    Replacement(final Site site, final Monitor monitor, final Timeline timeline, final Machine machine)
    {
        this.site = site;
        this.monitor = monitor;
        this.timeline = timeline;
        this.machine = machine;
        others = site.machines().stream().filter((other) -> !other.equals(machine)).toList();
        oldId = machine.nodeId();
        newId = site.machines().stream().mapToInt(Machine::nodeId).max().orElseThrow() + 1;
    }

    String newName()
    {
        return machine.host().name() + newId;
    }

    /** Replaces a node in a configuration. A coordinator of the same name keeps that name. */
    static String edit(final String configuration, final String oldName, final String name, final int id)
    {
        return configuration.replace("belay.node." + oldName + ".", "belay.node." + name + ".")
            .replaceAll("(?m)^(belay\\.node\\." + name + "\\.id)=.*", "$1=" + id)
            .replaceAll("(?m)^(belay\\.market\\..*[=,])" + oldName + "(?=,|$)", "$1" + name);
    }

    /** A node refuses the reload until the follower has taken the old node's place in all markets. */
    void reloadOthers() throws IOException, InterruptedException
    {
        SiteSetup.distribute(
            site, edit(Files.readString(site.office().configFile(SiteSetup.CONFIGURATION)), machine.name(), newName(), newId));
        machine.rename(newName(), newId);
        for (final Machine other : others)
        {
            final String json = repeat(other, "config", "reload", "--format=json").lines()
                .filter((line) -> line.startsWith("{")).findFirst().orElseThrow();
            BenchJson.ofLine(json, Reload.class).needsRestart()
                .forEach((key) -> timeline.fail(Check.RECOVERY, other.name() + " needs a restart for " + key));
        }

        monitor.restartStatus();
    }

    void removeOldNode() throws IOException, InterruptedException
    {
        repeat(machine, "cluster", "remove", Integer.toString(oldId),
            "--config=" + machine.shell().configFile(SiteSetup.CONFIGURATION));
    }

    private static String repeat(final Machine at, final String... command) throws IOException, InterruptedException
    {
        final AtomicReference<Shell.Result> result = new AtomicReference<>();
        Wait.require(() ->
        {
            TimeUnit.SECONDS.sleep(null == result.get() ? 0 : RETRY_SECONDS);
            result.set(at.shell().tryBelay(command));
            return 0 == result.get().status();
        }, () -> "'belay " + String.join(" ", command) + "' on " + at.name() + " still fails: " + result.get().output().strip());

        return result.get().output();
    }

    /** Makes the new node an owner, which the clients and services that have kept running must then find. */
    void moveMarkets() throws IOException, InterruptedException
    {
        for (final String market : MOVED_MARKETS)
        {
            final AtomicReference<String> reason = new AtomicReference<>("");
            Wait.require(() ->
            {
                for (final Machine owner : others.stream().filter((other) -> monitor.isOwner(other, market)).toList())
                {
                    reason.set(owner.commands().call(CommandServer.Command.MOVE, market, newName()).text());
                    TimeUnit.SECONDS.sleep(RETRY_SECONDS);
                }

                return monitor.isOwner(machine, market);
            }, () -> market + " has not moved to " + newName() + ": " + reason.get());
        }
    }
}
