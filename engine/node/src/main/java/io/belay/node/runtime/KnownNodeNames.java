package io.belay.node.runtime;

import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeConfig.NodeAddress;
import io.belay.replication.log.Notice;
import io.belay.support.file.DurableFiles;
import org.agrona.ErrorHandler;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The id and the name of every node that this one has known. Epochs contain the id, so it must never be reused. */
final class KnownNodeNames
{
    private static final String FILE = "node-names";

    private final Map<Integer, String> namesById = new TreeMap<>();
    private final ErrorHandler errors;

    KnownNodeNames(final ErrorHandler errors)
    {
        this.errors = errors;
    }

    /** Merges the nodes of the configuration in effect with those in the node's directory, and stores the result. */
    void store(final NodeConfig config)
    {
        final Path file = config.directory().resolve(FILE);
        config.nodes().values().forEach((node) -> namesById.put(node.id(), node.name()));
        try
        {
            final String stored = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            stored.lines().filter((line) -> line.matches("\\d{1,5} \\S+")).map((line) -> line.split(" ", -1))
                .forEach((fields) -> namesById.putIfAbsent(Integer.valueOf(fields[0]), fields[1]));
            final String text = namesById.entrySet().stream().map((each) -> each.getKey() + " " + each.getValue() + "\n")
                .collect(Collectors.joining());
            if (!text.equals(stored))
            {
                DurableFiles.replace(file, ".new", text.getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        catch (final IOException ex)
        {
            errors.onError(new Notice(file + " cannot be updated, so a reload may not notice a reused node id: " + ex));
        }
    }

    /** Throws {@link ConfigException} if a configuration gives a known id to another name. */
    void check(final NodeConfig next)
    {
        for (final NodeAddress node : next.nodes().values())
        {
            if (!node.name().equals(namesById.getOrDefault(node.id(), node.name())))
            {
                throw new ConfigException("belay.node." + node.name() + ".id=" + node.id() + " was the id of node " +
                    namesById.get(node.id()) + ", and an id is never reused: choose another");
            }
        }
    }
}
