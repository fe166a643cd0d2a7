package io.belay.node.internal;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The part of a node's report that describes its machine.
 *
 * @param serviceProblems  the configured services that are not known to be running, each with the reason.
 * @param requiresServices whether those problems count against the cluster's health.
 * @param settingDigests   a digest of each group of settings that must be the same on all machines.
 * @param deletedMarkets   the deleted markets that are still configured, or were deleted in the last few seconds.
 */
public record MachineReport(
    Map<String, String> serviceProblems, boolean requiresServices, Map<String, String> settingDigests, Set<String> deletedMarkets)
{
    /** The report of a node of an earlier release. */
    public static final MachineReport NONE = new MachineReport(Map.of(), false, Map.of());

    private static final String SERVICE = "service";
    private static final String SETTINGS = "settings";
    private static final String REQUIRED = "required";
    private static final String DELETED = "deleted ";

    /** Creates a report without deleted markets. */
    public MachineReport(
        final Map<String, String> serviceProblems, final boolean requiresServices, final Map<String, String> settingDigests)
    {
        this(serviceProblems, requiresServices, settingDigests, Set.of());
    }

    /** Parses the result of {@link #format}, and skips unknown lines. */
    public static MachineReport parse(final String text)
    {
        return new MachineReport(entries(text, SERVICE), text.lines().anyMatch(REQUIRED::equals), entries(text, SETTINGS),
            text.lines().filter((line) -> line.startsWith(DELETED)).map((line) -> line.substring(DELETED.length()))
                .collect(Collectors.toSet()));
    }

    private static Map<String, String> entries(final String text, final String kind)
    {
        final Map<String, String> entries = new TreeMap<>();
        text.lines().map((line) -> line.split(" ", 3)).filter((words) -> 3 == words.length && kind.equals(words[0]))
            .forEach((words) -> entries.put(words[1], words[2]));

        return entries;
    }

    /** Returns the report as lines of text. */
    public String format()
    {
        return (requiresServices ? REQUIRED + '\n' : "") + lines(SERVICE, serviceProblems) + lines(SETTINGS, settingDigests) +
            deletedMarkets.stream().map((name) -> DELETED + name + '\n').collect(Collectors.joining());
    }

    private static String lines(final String kind, final Map<String, String> entries)
    {
        return entries.entrySet().stream()
            .map((entry) -> kind + ' ' + entry.getKey() + ' ' + entry.getValue().replaceAll("\\R", " ") + '\n')
            .collect(Collectors.joining());
    }

    /** Returns whether a required service is not running. */
    public boolean isDegraded()
    {
        return requiresServices && !serviceProblems.isEmpty();
    }
}
