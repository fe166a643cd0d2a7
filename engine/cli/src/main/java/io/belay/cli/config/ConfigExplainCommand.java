package io.belay.cli.config;

import java.io.PrintWriter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

import io.belay.cli.common.ConfigOptions;
import io.belay.driver.AeronKeys;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.DriverSetting;
import io.belay.driver.SecretFile;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay config explain}: prints the description, range, default and effective value of one setting. */
@Command(
    name = "explain",
    header = "Describes one setting and prints its effective value.",
    description = "Prints the description of a setting, the values that it accepts, its default, and its effective value " +
        "together with the source of that value. Also works for a configuration with which a node does not start.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the setting was explained",
        "2:invalid command line, or unknown key"},
    mixinStandardHelpOptions = true)
final class ConfigExplainCommand implements Callable<Integer>
{
    private static final int NAMES_MAX = 5;

    @Parameters(paramLabel = "KEY",
        description = "Key of the setting, such as belay.disk.timeout, belay.node.alpha.endpoint or aeron.mtu.length.")
    private String key;

    @Mixin
    private ConfigOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final KnownKeys keys = new KnownKeys();
        final KnownKey known = keys.find(key).orElse(null);
        if (null == known && !AeronKeys.isKnown(key))
        {
            final List<String> suggestions = keys.suggestionsFor(key);
            throw new ConfigException("unknown key '" + key + "'; " +
                (suggestions.isEmpty() ? "'belay config docs' lists all keys" : "did you mean '" +
                String.join("' or '", suggestions) +
                "'?"));
        }

        final Map<String, Map<String, DriverSetting>> valuesByNode = valuesByNode(options.settings());
        final PrintWriter out = spec.commandLine().getOut();
        out.println(TerminalText.of(key));
        if (null == known)
        {
            describeAeronKey();
        }
        else
        {
            describe(known);
        }

        printEffectiveValues(known, valuesByNode);
        out.flush();

        return ExitCodes.OK;
    }

    private void describe(final KnownKey known)
    {
        printField("means", known.plainMeaning());
        printField("takes", known.form().inWords());
        printField("default", known.defaults().isEmpty() ? "-" : known.defaults());
        if (!known.keyPattern().equals(known.key()))
        {
            printField("holds for", "all markets as " + known.key() + ", for one as " + known.keyPattern());
        }

        printField("machines", switch (known.scope())
        {
            case OWN -> "each machine has its own value";
            case ANY -> "may use different values";
            case SAME -> "must all use the same value";
        });
    }

    private void describeAeronKey()
    {
        printField("means",
            "aeron.dir".equals(key) ? "The media driver's shared-memory directory, through which nodes and client " +
            "processes connect to it." :
            AeronKeys.all().contains(key) ? "An Aeron setting, which Belay passes through. See the Aeron documentation." :
            "Not used by a media driver or node. The key belongs to the JVM or to another Aeron component.");
        printField("default", AeronKeys.defaultOf(key).isEmpty() ? "not published by Aeron" : AeronKeys.defaultOf(key) +
            " in Aeron");
    }

    /**
     * Returns the effective values for each node. If the configuration is invalid, returns the values as given, because this
     * command is also used to diagnose a node that does not start.
     */
    private Map<String, Map<String, DriverSetting>> valuesByNode(final Settings settings)
    {
        final Map<String, Map<String, DriverSetting>> values = new LinkedHashMap<>();
        try
        {
            if (ConfiguredNode.isAnyIn(settings))
            {
                ConfiguredNode.allOf(settings).forEach((node) -> values.put(node.name(), EffectiveSettings.of(node)));

                return Collections.unmodifiableMap(values);
            }

            final DriverConfig driver = ConfiguredNode.driverOf(settings);

            return Map.of("", EffectiveSettings.withDriver(settings.inEffect(), driver));
        }
        catch (final ConfigException | DriverRefusedException ex)
        {
            spec.commandLine().getErr().println("belay: WARNING no node would start: " + TerminalText.of(ex.getMessage()));

            return Map.of("", settings.inEffect());
        }
    }

    /**
     * Prints the effective values. A key without a concrete node, market or store name stands for all of them, and names with the
     * same value share a line.
     */
    private void printEffectiveValues(final KnownKey known, final Map<String, Map<String, DriverSetting>> valuesByNode)
    {
        final boolean isForAll = null != known && (key.equals(known.key()) || key.equals(known.keyPattern()));
        final Map<String, Set<String>> namesByValue = new LinkedHashMap<>();
        valuesByNode.forEach((node, values) -> values.values().forEach((setting) ->
        {
            final String name = isForAll ? known.nameIn(setting.key()) : null;
            if (null != name || key.equals(setting.key()))
            {
                namesByValue.computeIfAbsent(format(setting), (value) -> new LinkedHashSet<>()).add(null == name ? node : name);
            }
        }));

        if (namesByValue.isEmpty())
        {
            final boolean hasDefault = null == known || !known.defaults().isEmpty();
            printField("in effect", null != known && !isForAll && !valuesByNode.containsKey("") ?
                "nothing: '" + known.nameIn(key) + "' is not in the configuration" : hasDefault ? "the default" : "not set");
        }

        namesByValue.forEach((value, names) -> printField("in effect", value + (1 == namesByValue.size() ? "" : format(names))));
    }

    private static String format(final DriverSetting setting)
    {
        final String value = SecretFile.containsSecret(setting.value()) ? "a secret, which is not shown" : setting.value();

        return (value.isEmpty() ? "nothing" : value) + " (" + setting.origin() + ")";
    }

    private static String format(final Set<String> names)
    {
        return names.contains("") ? "" : " for " + names.stream().limit(NAMES_MAX).collect(Collectors.joining(", ")) +
            (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }

    private void printField(final String label, final String text)
    {
        Paragraph.print(spec.commandLine().getOut(), String.format("  %-11s", label), text);
    }
}
