package io.belay.node;

import io.belay.driver.AeronKeys;
import io.belay.driver.DriverSetting;
import io.belay.driver.LinkConfig;
import io.belay.driver.PropertyFile;
import io.belay.node.config.Durations;
import io.belay.node.config.RedisKeys;
import io.belay.node.config.UnknownKeys;
import io.belay.support.api.PublicApi;
import io.belay.support.text.InputText;
import org.agrona.SystemUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The raw {@code belay.*} and {@code aeron.*} settings of a process, each with the source of its value. In increasing order of
 * precedence, the sources are property files (in the given order), environment variables, system properties and command-line
 * definitions. The {@code aeron.*} settings are passed to Aeron.
 * <pre>{@code
 * Settings settings = Settings.load(List.of(Path.of("alpha.properties")), System.getenv(), System.getProperties());
 * NodeConfig config = NodeConfig.from(settings);
 * settings.listing().forEach(System.out::println);
 * }</pre>
 * The environment variable {@code BELAY_DIR} sets {@code belay.dir}, and {@code BELAY_AERON_DIR} sets {@code aeron.dir}. The
 * typed getters treat an empty value as not set.
 * <p>
 * An instance records each key that is requested as <i>known</i>, so that {@link #refuseUnknown()} can reject misspelled keys.
 * The getters therefore modify the instance, and it is not thread-safe.
 */
@PublicApi
public final class Settings
{
    private static final String PREFIX = "belay.";
    /** Properties that control Belay's own test suite, which runs commands in its JVM. They are not settings. */
    private static final List<String> TEST_PREFIXES = List.of("belay.test.", "belay.fuzz.", "belay.golden.");
    private static final String AERON_PREFIX = "aeron.";
    /** The sorted letters of "belay" and "aeron", so that a key with transposed letters in its prefix is still recognised. */
    private static final Set<String> PREFIX_LETTERS = Set.of("abely", "aenor");

    private final Map<String, DriverSetting> values = new TreeMap<>();
    private final Map<String, DriverSetting> aeron = new TreeMap<>();
    private final Set<String> known = new TreeSet<>();
    private final List<String> warningMessages = new ArrayList<>();
    private final Map<String, DriverSetting> used = new TreeMap<>();
    private final Map<String, DriverSetting> defaults = new TreeMap<>();
    private final Map<String, SettingForm> forms = new TreeMap<>();
    /** The canonical form of each value that was read, so that equivalent spellings compare as equal. */
    private final Map<String, String> canonicalValues = new TreeMap<>();
    private final Set<String> wildcardKeys = new TreeSet<>();

    /**
     * Loads settings from property files, environment variables and system properties, in increasing order of precedence. The
     * files are read immediately.
     *
     * @param files       the property files. A later file overrides an earlier one.
     * @param environment the environment variables, usually {@link System#getenv()}.
     * @param system      the system properties, usually {@link System#getProperties()}.
     * @return the settings, which have not been validated.
     * @throws ConfigException if a file cannot be read, or contains a key twice.
     */
    public static Settings load(
        final List<Path> files, final Map<String, String> environment, final Properties system)
    {
        return load(files, environment, system, Map.of());
    }

    /**
     * Loads settings as {@link #load(List, Map, Properties)} does, and then applies command-line definitions, which override all
     * other sources. Every key in a file or a definition must be known. Unrelated system properties are ignored, because other
     * code in the process shares them.
     *
     * @param files       the property files. A later file overrides an earlier one.
     * @param environment the environment variables, usually {@link System#getenv()}.
     * @param system      the system properties, usually {@link System#getProperties()}.
     * @param defines     the keys and values from the command line.
     * @return the settings, which have not been validated.
     * @throws ConfigException if a file cannot be read, or contains a key twice.
     */
    public static Settings load(
        final List<Path> files,
        final Map<String, String> environment,
        final Properties system,
        final Map<String, String> defines)
    {
        final Settings settings = new Settings();
        for (final Path file : files)
        {
            settings.addFile(file);
        }

        final Map<String, DriverSetting> fromFiles = Map.copyOf(settings.values);
        environment.forEach(settings::addEnvironment);
        settings.addRelevant(system, "-D");
        defines.forEach((key, value) -> settings.add(key, value, "-D"));
        settings.warnOfEnvironmentOverrides(fromFiles);

        return settings;
    }

    /**
     * Warns if an environment variable overrides the node name or directory of a file. A variable that was exported as a default
     * for commands could otherwise silently start the wrong node, or open another node's journal.
     */
    private void warnOfEnvironmentOverrides(final Map<String, DriverSetting> fromFiles)
    {
        for (final String key : List.of("belay.node", "belay.dir"))
        {
            final DriverSetting setting = values.get(key);
            final DriverSetting fromFile = fromFiles.get(key);
            if (null != fromFile && UnknownKeys.isFromEnvironment(setting) && !setting.value().equals(fromFile.value()))
            {
                warningMessages.add(setting + " overrides " + fromFile);
            }
        }
    }

    /**
     * Creates settings from properties alone, ignoring the environment and the system properties.
     *
     * @param properties the properties, which are copied. Keys that belong to neither Belay nor Aeron are ignored.
     * @return the settings, which have not been validated.
     */
    public static Settings of(final Properties properties)
    {
        final Settings settings = new Settings();
        settings.addRelevant(properties, "properties");

        return settings;
    }

    /**
     * Returns a copy with one value added or replaced. No key is marked as known in the copy.
     *
     * @param key    the key to set.
     * @param value  its value.
     * @param origin the source of the value, which is shown in error messages and listings.
     * @return the copy.
     */
    public Settings with(final String key, final String value, final String origin)
    {
        final Settings settings = copy();
        settings.known.clear();
        settings.add(key, value, origin);

        return settings;
    }

    /**
     * Returns the keys that are set and contain {@code *}, without marking them as known.
     *
     * @return an unmodifiable view of the keys.
     */
    public Set<String> wildcardKeys()
    {
        return Collections.unmodifiableSet(wildcardKeys);
    }

    /** Returns a copy that can be read without changing the warnings and the listing of this instance. */
    Settings copy()
    {
        final Settings settings = new Settings();
        settings.values.putAll(values);
        settings.aeron.putAll(aeron);
        settings.warningMessages.addAll(warningMessages);
        settings.wildcardKeys.addAll(wildcardKeys);
        settings.known.addAll(known);

        return settings;
    }

    private void addFile(final Path file)
    {
        try
        {
            final Properties properties = PropertyFile.read(file);
            properties.stringPropertyNames().forEach((key) -> add(key, properties.getProperty(key), file.toString()));
        }
        catch (final NoSuchFileException ex)
        {
            throw new ConfigException("cannot read the property file " + file + ": the file does not exist");
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException("cannot read the property file " + file + ": " + ex.getMessage());
        }
        catch (final IOException ex)
        {
            throw new ConfigException("cannot read the property file " + file + ": " +
                (Files.isDirectory(file) ? "the path is a directory" : ex));
        }
    }

    /** Adds only the Belay and Aeron keys from properties that are shared with other code. */
    private void addRelevant(final Properties properties, final String origin)
    {
        properties.stringPropertyNames().stream()
            .filter((key) -> hasRelevantPrefix(key) && TEST_PREFIXES.stream().noneMatch(key::startsWith))
            .forEach((key) -> Optional.ofNullable(properties.getProperty(key)) // Another thread may have removed it.
                .ifPresent((value) -> add(key, value, origin)));
    }

    private static boolean hasRelevantPrefix(final String key)
    {
        final char[] letters = key.split("[._]", 2)[0].toLowerCase(Locale.ROOT).toCharArray();
        Arrays.sort(letters);

        return PREFIX_LETTERS.contains(new String(letters)) && letters.length < key.length();
    }

    private void add(final String key, final String value, final String origin)
    {
        final String canonical = LinkConfig.canonicalValue(key, InputText.of(value));
        (key.startsWith(AERON_PREFIX) ? aeron : values).put(key, new DriverSetting(key, canonical, origin));
        if (key.contains("*"))
        {
            wildcardKeys.add(key);
        }
    }

    /** Maps {@code BELAY_DIR} to {@code belay.dir}, and {@code BELAY_AERON_DIR} to {@code aeron.dir}. */
    private void addEnvironment(final String name, final String value)
    {
        final String key = name.toLowerCase(Locale.ROOT).replace('_', '.');
        if (hasRelevantPrefix(key) && !key.startsWith(AERON_PREFIX)) // AERON_* variables are meant for Aeron's own programs.
        {
            add(key.startsWith(PREFIX + AERON_PREFIX) ? key.substring(PREFIX.length()) : key, value,
                UnknownKeys.ENVIRONMENT_ORIGIN + name);
        }
    }

    /**
     * Returns the {@code aeron.*} settings that have a value, without interpreting them.
     *
     * @return an immutable map of the values by key.
     */
    public Map<String, String> aeron()
    {
        final Map<String, String> texts = new TreeMap<>();
        aeron.forEach((key, value) ->
        {
            if (!value.value().isEmpty())
            {
                texts.put(key, value.value());
            }
        });

        return Map.copyOf(texts);
    }

    /**
     * Finds the keys that have a prefix and a suffix. For example, {@code between("belay.node.", ".id")} returns the node names.
     *
     * @param prefix the beginning of the keys.
     * @param suffix the end of the keys.
     * @return the part of each matching key between the prefix and the suffix, sorted.
     */
    public Collection<String> between(final String prefix, final String suffix)
    {
        final Set<String> names = new TreeSet<>();
        for (final String key : values.keySet())
        {
            if (key.startsWith(prefix) && key.endsWith(suffix) && key.length() > prefix.length() + suffix.length())
            {
                names.add(key.substring(prefix.length(), key.length() - suffix.length()));
            }
        }

        return names;
    }

    /**
     * Returns whether a key has a non-empty value, and marks the key as known.
     *
     * @param key the key to look up.
     * @return true if the key is set to a non-empty value.
     */
    public boolean has(final String key)
    {
        known.add(key);

        return values.containsKey(key) && !values.get(key).value().isEmpty();
    }

    /**
     * Returns whether a key is set, and marks the key as known.
     *
     * @param key the key to look up.
     * @return true if the key is set, even to an empty value.
     */
    public boolean isSet(final String key)
    {
        known.add(key);

        return values.containsKey(key);
    }

    /**
     * Looks up a single setting, for callers that do not need a complete configuration.
     *
     * @param key the key to look up, which may be an {@code aeron.*} key.
     * @return the value and its source, or null if the key is not set.
     * @throws ConfigException if the key is not set but a likely misspelling of it is, or if the key ends in {@code .dir} and its
     *         value is not a valid path.
     */
    public DriverSetting find(final String key)
    {
        final DriverSetting setting = values.getOrDefault(key, aeron.get(key));
        if (null == setting || setting.value().isEmpty())
        {
            final String misspelled = unknown().misspelled(key);
            if (!misspelled.isEmpty())
            {
                throw new ConfigException("'" + key + "' is not set" + misspelled);
            }

            return null;
        }

        if (key.endsWith(".dir"))
        {
            checkPath(key, setting.value());
        }

        return setting;
    }

    /**
     * Returns a setting as a string.
     *
     * @param key      the key to look up.
     * @param fallback the default value, or null if the setting is required.
     * @return the value.
     * @throws ConfigException if a required setting is missing, or the value contains a variable reference, which is not
     *         supported.
     */
    public String text(final String key, final String fallback)
    {
        final String text = rawValue(key, fallback);
        if (text.contains("${"))
        {
            throw wrong(key, text, "contains a variable reference, which is not expanded; write the value itself");
        }

        return text;
    }

    /**
     * Returns a required setting as a path. The path need not exist.
     *
     * @param key the key to look up.
     * @return the path.
     * @throws ConfigException if the setting is missing, or relies on shell expansion, as with a leading {@code ~}.
     */
    public Path path(final String key)
    {
        final Path path = checkPath(key, rawValue(key, null));
        recordForm(key, SettingForm.Kind.PATH, "", path.toString());

        return path;
    }

    private Path checkPath(final String key, final String text)
    {
        try
        {
            return InputText.path(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw wrong(key, text, ex.getMessage());
        }
    }

    private String rawValue(final String key, final String fallback)
    {
        forms.putIfAbsent(key, new SettingForm(
            SettingForm.Kind.TEXT, "", defaults.containsKey(key) ? defaults.get(key).value() : fallback));
        if (has(key))
        {
            used.put(key, values.get(key));

            return values.get(key).value();
        }

        if (null == fallback)
        {
            throw new ConfigException("'" + key + "' is not set; it has no default" + unknown().misspelled(key));
        }

        final DriverSetting setting = defaults.getOrDefault(key, new DriverSetting(key, fallback, "default"));
        used.put(key, values.getOrDefault(key, setting));

        return setting.value();
    }

    private void recordForm(final String key, final SettingForm.Kind kind, final String range, final String canonicalValue)
    {
        forms.put(key, new SettingForm(kind, range, forms.get(key).fallback()));
        canonicalValues.put(key, canonicalValue);
    }

    /**
     * Rejects a value that does not meet a constraint. The constraint's description is added to the recorded range of the key.
     */
    void require(final String key, final String text, final boolean isSatisfied, final String constraint)
    {
        final SettingForm form = forms.get(key);
        forms.put(key, new SettingForm(form.kind(), form.range() + ", " + constraint, form.fallback()));
        if (!isSatisfied)
        {
            throw wrong(key, text, "is not " + constraint);
        }
    }

    /** Overrides the default of a key. The listing shows the given origin as its source. */
    void setDefault(final String key, final String value, final String origin)
    {
        defaults.put(key, new DriverSetting(key, value, origin));
    }

    /**
     * Returns a setting as a size, written as in {@code 64k}, {@code 16m} or {@code 1g}.
     *
     * @param key      the key to look up.
     * @param fallback the default value in the same notation, or null if the setting is required.
     * @param min      the minimum in bytes, inclusive.
     * @param max      the maximum in bytes, inclusive.
     * @return the size in bytes.
     * @throws ConfigException if the value is missing, malformed or out of range.
     */
    public long sizeBytes(final String key, final String fallback, final long min, final long max)
    {
        final String text = text(key, fallback);
        try
        {
            return inRange(key, text, SystemUtil.parseSize(key, text), min, max, SettingForm.Kind.SIZE);
        }
        catch (final NumberFormatException ex)
        {
            throw wrong(key, text, "is not a size such as 64k, 16m or 1g");
        }
    }

    /**
     * Returns a setting as a duration, written as in {@code 100us}, {@code 5ms} or {@code 2s}. Only 0 may omit the unit.
     *
     * @param key      the key to look up.
     * @param fallback the default value in the same notation, or null if the setting is required.
     * @param min      the minimum in nanoseconds, inclusive.
     * @param max      the maximum in nanoseconds, inclusive.
     * @return the duration in nanoseconds.
     * @throws ConfigException if the value is missing, malformed or out of range.
     */
    public long durationNs(final String key, final String fallback, final long min, final long max)
    {
        final String text = text(key, fallback);
        try
        {
            return inRange(key, text, Durations.parseNs(text), min, max, SettingForm.Kind.DURATION);
        }
        catch (final NumberFormatException ex)
        {
            throw wrong(key, text, "is not a number with a unit: " + Durations.UNITS);
        }
    }

    /**
     * Returns a setting as an integer.
     *
     * @param key      the key to look up.
     * @param fallback the default value, or null if the setting is required.
     * @param min      the minimum, inclusive.
     * @param max      the maximum, inclusive.
     * @return the integer.
     * @throws ConfigException if the value is missing, malformed or out of range.
     */
    public int count(final String key, final String fallback, final int min, final int max)
    {
        final String text = text(key, fallback);
        try
        {
            return (int)inRange(key, text, Long.parseLong(text), min, max, SettingForm.Kind.COUNT);
        }
        catch (final NumberFormatException ex)
        {
            throw wrong(key, text, "is not a whole number");
        }
    }

    /**
     * Returns a setting as a boolean, ignoring case.
     *
     * @param key      the key to look up.
     * @param fallback the default value.
     * @return the value.
     * @throws ConfigException if the value is neither {@code true} nor {@code false}.
     */
    public boolean flag(final String key, final boolean fallback)
    {
        final String text = text(key, Boolean.toString(fallback));
        recordForm(key, SettingForm.Kind.CHOICE, "true, false", text.toLowerCase(Locale.ROOT));

        return switch (text.toLowerCase(Locale.ROOT))
        {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(key, text, "is neither true nor false");
        };
    }

    /**
     * Returns a setting as an enum constant. Case is ignored, and a hyphen matches an underscore.
     *
     * @param key      the key to look up.
     * @param type     the class of the enum.
     * @param fallback the default value; not null.
     * @param <E>      the enum type.
     * @return the constant.
     * @throws ConfigException if the value matches none of the constants.
     */
    public <E extends Enum<E>> E choice(final String key, final Class<E> type, final E fallback)
    {
        final String text = text(key, fallback.name());
        for (final E constant : type.getEnumConstants())
        {
            if (constant.name().equalsIgnoreCase(text.replace('-', '_')))
            {
                recordForm(key, SettingForm.Kind.CHOICE,
                    Arrays.stream(type.getEnumConstants()).map(Enum::toString).collect(Collectors.joining(", ")),
                    constant.toString());

                return constant;
            }
        }

        final List<String> names = new ArrayList<>();
        for (final E constant : type.getEnumConstants())
        {
            names.add(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }

        throw wrong(key, text, "is not one of " + String.join(", ", names));
    }

    /**
     * Creates an exception for an invalid value. Its message names the key, the value and the value's source.
     *
     * @param key  the key.
     * @param text the invalid value.
     * @param why  the rest of the message, for example "is not a power of two".
     * @return the exception, for the caller to throw.
     */
    public ConfigException wrong(final String key, final String text, final String why)
    {
        final DriverSetting value = values.getOrDefault(key, aeron.getOrDefault(key, defaults.get(key)));
        final String origin = null == value ? "default" : value.origin();

        return new ConfigException("'" + key + "=" + text + "' (" + origin + ") " + why);
    }

    /**
     * Records a warning about a setting that is valid but probably unintended.
     *
     * @param key the key, which must be set.
     * @param why the rest of the message.
     */
    void warn(final String key, final String why)
    {
        final String message = wrong(key, values.getOrDefault(key, aeron.get(key)).value(), why).getMessage();
        if (!warningMessages.contains(message))
        {
            warningMessages.add(message);
        }
    }

    /**
     * Returns warnings about settings that are valid but probably unintended, including {@link #unknownEnvironment()}. Call this
     * after all settings have been read.
     *
     * @return one message for each warning.
     */
    public List<String> warnings()
    {
        final List<String> messages = new ArrayList<>(warningMessages);
        messages.addAll(unknownEnvironment());

        return messages;
    }

    /**
     * Rejects keys that have not been requested, and checks the {@code aeron.*} settings. Call this after all settings have been
     * read. Unknown environment variables only cause {@linkplain #warnings() warnings}.
     *
     * @throws ConfigException if a key is unknown. The message suggests the most similar known key.
     */
    public void refuseUnknown()
    {
        AeronKeys.initialize(aeron());
        warningMessages.addAll(unknown().refuse());
        aeron.values().stream()
            .filter((setting) -> "aeron.dir".equals(setting.key()) || setting.value().contains("${"))
            .forEach((setting) -> checkPath(setting.key(), setting.value()));
    }

    /**
     * Rejects keys with a given prefix that have not been requested. Other keys are ignored, because they may be meant for
     * another program.
     *
     * @param prefix the beginning of the keys to check.
     * @throws ConfigException if such a key is unknown. The message suggests the most similar known key.
     */
    public void refuseUnknown(final String prefix)
    {
        warningMessages.addAll(new UnknownKeys(
            known, values.values().stream().filter((setting) -> setting.key().startsWith(prefix)).toList(), List.of()).refuse());
    }

    /**
     * Returns warnings about environment variables that look like Belay settings but are unknown. They are not rejected, because
     * the operator does not always control the environment: container platforms add variables named after services. Call this
     * after all settings have been read.
     *
     * @return one message for each variable.
     */
    public List<String> unknownEnvironment()
    {
        return unknown().environment();
    }

    /**
     * Checks that a setting names one of the configured markets. Does nothing if neither {@code belay.markets} nor
     * {@code belay.markets.dynamic} is set.
     *
     * @param key    the key, for the error message.
     * @param market the value of that key.
     * @throws ConfigException if the market is not listed in {@code belay.markets}.
     */
    public void requireMarket(final String key, final String market)
    {
        if ((has(MarketKeys.MARKETS) || has(MarketSettings.DYNAMIC_KEY)) &&
            !MarketKeys.names(this, MarketKeys.MARKETS).contains(market))
        {
            throw wrong(key, market, "is not in belay.markets: check its spelling, or add it there on all nodes");
        }
    }

    private UnknownKeys unknown()
    {
        return new UnknownKeys(known, values.values(), aeron.values());
    }

    /**
     * Lists every setting that has been read and every {@code aeron.*} setting that was given, in property file format.
     *
     * @return the lines, which give each setting as {@code key=value} and its source in a comment.
     */
    public List<String> listing()
    {
        final Map<String, DriverSetting> all = new TreeMap<>(aeron);
        all.putAll(used);
        // In a file, the default of this key would configure a gateway.
        all.computeIfPresent(RedisKeys.LISTEN,
            (key, setting) -> has(key) ? setting : new DriverSetting(key, "", setting.origin()));

        return PropertyFile.lines(all.values());
    }

    /**
     * Returns the type, range and default of each known key. A key that was only tested for presence is reported as a string.
     *
     * @return the descriptions, sorted by key.
     */
    public Map<String, SettingForm> forms()
    {
        final Map<String, SettingForm> all = new TreeMap<>(forms);
        known.forEach((key) -> all.putIfAbsent(key, new SettingForm(SettingForm.Kind.TEXT, "", "")));

        return all;
    }

    /**
     * Returns every setting that was given or read. Values that were read are in canonical form, so equivalent spellings are
     * equal.
     *
     * @return the settings and their sources, sorted by key.
     */
    public Map<String, DriverSetting> inEffect()
    {
        final Map<String, DriverSetting> all = new TreeMap<>(aeron);
        all.putAll(values);
        used.forEach((key, setting) ->
            all.put(key, new DriverSetting(key, canonicalValues.getOrDefault(key, setting.value()), setting.origin())));

        return all;
    }

    private long inRange(
        final String key,
        final String text,
        final long value,
        final long min,
        final long max,
        final SettingForm.Kind kind)
    {
        if (value < min || value > max)
        {
            final LongFunction<String> show = SettingForm.Kind.DURATION == kind ? SystemUtil::formatDuration : kind::text;
            throw wrong(key, text, "is not between " + show.apply(min) + " and " + show.apply(max));
        }

        final boolean isUnbounded = Long.MAX_VALUE == max || Integer.MAX_VALUE == max;
        recordForm(key, kind, kind.text(min) + (isUnbounded ? " or more" : " to " + kind.text(max)), kind.text(value));

        return value;
    }
}
