package io.belay.node;

import io.belay.client.Change;
import io.belay.client.ReloadReport;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.support.api.PublicApi;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The configuration of a node, including the changes that reloads have applied. It outlives the node, so that a node that is
 * launched again in the same process keeps them. Thread-safe.
 * <pre>{@code
 * Path file = Path.of("alpha.properties");
 * ReloadableConfig source = new ReloadableConfig(() -> Settings.load(List.of(file), System.getenv(), System.getProperties()));
 * try (Node node = Node.launch(source.config(), System.err::println))
 * {
 *     node.enableReload(source);
 *     node.reload(false).applied().forEach(System.out::println);
 * }
 * }</pre>
 */
@PublicApi
public final class ReloadableConfig
{
    private final Supplier<Settings> source;
    /** Includes removed nodes, whose epochs remain in the journals. */
    private final Map<Integer, String> nodeNamesById = new HashMap<>();
    private Settings settings;
    private volatile NodeConfig config;

    /**
     * Reads and validates the settings.
     *
     * @param source returns the newest settings. It is called now, and more than once in each reload, on any thread.
     * @throws ConfigException if the settings are invalid.
     */
    public ReloadableConfig(final Supplier<Settings> source)
    {
        this(source.get(), source);
    }

    /**
     * Validates settings that have already been read.
     *
     * @param initial the settings to start with, which the caller must not use once the node is running.
     * @param source  returns the newest settings. It is called more than once in each reload, on any thread.
     * @throws ConfigException if the settings are invalid.
     */
    public ReloadableConfig(final Settings initial, final Supplier<Settings> source)
    {
        this.source = source;
        settings = initial;
        config = NodeConfig.from(initial);
    }

    /**
     * Returns the configuration that is in effect. Does not block.
     *
     * @return the configuration with which to launch the node.
     */
    public NodeConfig config()
    {
        return config;
    }

    synchronized ReloadReport reload(final boolean isDryRun, final Consumer<NodeConfig> check, final Consumer<NodeConfig> apply)
    {
        config.nodes().values().forEach((node) -> nodeNamesById.put(node.id(), node.name()));
        final ReloadPlan plan;
        try
        {
            plan = new ReloadPlan(settings, config, source, nodeNamesById, MarketListFile.read(config.directory()));
            check.accept(plan.config());
        }
        catch (final ConfigException | IOException ex)
        {
            return unfinished(Change.Ending.REFUSED, ex.getMessage());
        }

        try
        {
            if (!isDryRun)
            {
                apply.accept(plan.config());
                settings = plan.settings();
                config = plan.config();
                ConfigReloads.publish(config.directory(), settings);
            }

            return plan.report();
        }
        catch (final IOException | RuntimeException ex)
        {
            return unfinished(Change.Ending.FAILED, "the reload has not finished (" + ex + "): remove the cause, and repeat it");
        }
    }

    static ReloadReport unfinished(final Change.Ending ending, final String reason)
    {
        return new ReloadReport(ending, reason, List.of(), List.of(), List.of());
    }
}
