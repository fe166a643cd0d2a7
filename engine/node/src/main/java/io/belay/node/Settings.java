package io.belay.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

import io.belay.driver.AeronKeys;
import io.belay.driver.DriverSetting;
import io.belay.driver.PropertyFile;
import io.belay.node.config.Durations;
import io.belay.node.config.UnknownKeys;
import io.belay.support.text.PlainText;
import org.agrona.SystemUtil;

/**
 * Flat {@code belay.*} keys and where each value came from: files in their order, then environment variables, then
 * system properties, then what a command line defines; the later wins. Aeron's own keys are passed on.
 */
public final class Settings
{
    private static final String PREFIX = "belay.";
    private static final String AERON_PREFIX = "aeron.";
    /** What nobody else's key begins with, though its letters may have got mixed up. */
    private static final Set<String> PREFIX_LETTERS = Set.of("abely", "aenor");

    private final Map<String, DriverSetting> values = new TreeMap<>();
    private final Map<String, DriverSetting> aeron = new TreeMap<>();
    private final Set<String> known = new TreeSet<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, DriverSetting> used = new TreeMap<>();
    private final Map<String, DriverSetting> defaults = new TreeMap<>();
    private final Map<String, SettingForm> forms = new TreeMap<>();
    /** Each in one spelling of all that mean the same. */
    private final Map<String, String> plainValues = new TreeMap<>();

    /**
     * Reads files, then the environment, then the system properties.
     *
     * @param files       property files, the later wins.
     * @param environment of the process.
     * @param system      properties of the process.
     * @return the settings.
     */
    public static Settings load(
        final List<Path> files, final Map<String, String> environment, final Properties system)
    {
        return load(files, environment, system, Map.of());
    }

    /**
     * As {@link #load(List, Map, Properties)}, and over all of them what a command line defines. There and in files
     * each key must be known; the properties of a process are for all that runs in it.
     *
     * @param files       property files, the later wins.
     * @param environment of the process.
     * @param system      properties of the process.
     * @param defines     keys and values of the command line.
     * @return the settings.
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

        final Map<String, DriverSetting> ofFiles = Map.copyOf(settings.values);
        environment.forEach(settings::addEnvironment);
        settings.addOwn(system, "-D");
        defines.forEach((key, value) -> settings.add(key, value, "-D"));
        settings.noteSavedDefaults(ofFiles);

        return settings;
    }

    /** Variables that were set for commands make another node of one that is started, or give it another one's journal. */
    private void noteSavedDefaults(final Map<String, DriverSetting> ofFiles)
    {
        for (final String key : List.of("belay.node", "belay.dir"))
        {
            final DriverSetting setting = values.get(key);
            final DriverSetting ofFile = ofFiles.get(key);
            if (null != ofFile && UnknownKeys.isOfEnvironment(setting) && !setting.value().equals(ofFile.value()))
            {
                notes.add(setting + " wins over " + ofFile);
            }
        }
    }

    /**
     * Settings from properties alone.
     *
     * @param properties to take.
     * @return the settings.
     */
    public static Settings of(final Properties properties)
    {
        final Settings settings = new Settings();
        settings.addOwn(properties, "properties");

        return settings;
    }

    /** What was given here and one key more, of which nothing was asked yet. */
    public Settings with(final String key, final String value, final String origin)
    {
        final Settings settings = new Settings();
        settings.values.putAll(values);
        settings.aeron.putAll(aeron);
        settings.notes.addAll(notes);
        settings.add(key, value, origin);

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
            throw new ConfigException("cannot read the property file " + file + ": there is no such file");
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ConfigException("cannot read the property file " + file + ": " + ex.getMessage());
        }
        catch (final IOException ex)
        {
            throw new ConfigException("cannot read the property file " + file + ": " +
                (Files.isDirectory(file) ? "it is a directory" : ex));
        }
    }

    /** Of properties that others share. */
    private void addOwn(final Properties properties, final String origin)
    {
        properties.stringPropertyNames().stream()
            .filter(Settings::isOurs)
            .forEach((key) -> add(key, properties.getProperty(key), origin));
    }

    private static boolean isOurs(final String key)
    {
        final char[] letters = key.split("[._]", 2)[0].toLowerCase(Locale.ROOT).toCharArray();
        Arrays.sort(letters);

        return PREFIX_LETTERS.contains(new String(letters)) && letters.length < key.length();
    }

    private void add(final String key, final String value, final String origin)
    {
        (key.startsWith(AERON_PREFIX) ? aeron : values).put(key, new DriverSetting(key, PlainText.of(value), origin));
    }

    /** {@code BELAY_DIR} is {@code belay.dir}, and {@code BELAY_AERON_DIR} is {@code aeron.dir}. */
    private void addEnvironment(final String name, final String value)
    {
        final String key = name.toLowerCase(Locale.ROOT).replace('_', '.');
        if (isOurs(key) && !key.startsWith(AERON_PREFIX)) // Aeron's own programs have variables of that form.
        {
            add(key.startsWith(PREFIX + AERON_PREFIX) ? key.substring(PREFIX.length()) : key, value,
                UnknownKeys.ENVIRONMENT_ORIGIN + name);
        }
    }

    /**
     * The keys of Aeron, untouched.
     *
     * @return each with its value.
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
     * Every key with a prefix and a suffix.
     *
     * @param prefix of the keys.
     * @param suffix of the keys.
     * @return what stands between them, sorted.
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
     * @param key to look for.
     * @return whether it has a value.
     */
    public boolean has(final String key)
    {
        known.add(key);

        return values.containsKey(key) && !values.get(key).value().isEmpty();
    }

    /**
     * @param key to look for.
     * @return whether it was given, even with an empty value.
     */
    public boolean isSet(final String key)
    {
        known.add(key);

        return values.containsKey(key);
    }

    /**
     * One value by itself, where a whole configuration is not needed.
     *
     * @param key to look for, also one of Aeron.
     * @return its value with where it came from, or null when it is not set.
     * @throws ConfigException when it seems to be misspelled, or is a folder that cannot be.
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
     * @param key      of a text.
     * @param fallback when there is none; null when one is needed.
     * @return the text.
     */
    public String text(final String key, final String fallback)
    {
        final String text = given(key, fallback);
        if (text.contains("${"))
        {
            throw wrong(key, text, "names a variable, and nothing is put in its place here; write what it stands for");
        }

        return text;
    }

    /**
     * @param key of a folder that must be named.
     * @return the folder.
     */
    public Path path(final String key)
    {
        final Path path = checkPath(key, given(key, null));
        read(key, SettingForm.Kind.PATH, "", path.toString());

        return path;
    }

    private Path checkPath(final String key, final String text)
    {
        try
        {
            return PlainText.path(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw wrong(key, text, ex.getMessage());
        }
    }

    private String given(final String key, final String fallback)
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

    private void read(final String key, final SettingForm.Kind kind, final String range, final String plainValue)
    {
        forms.put(key, new SettingForm(kind, range, forms.get(key).fallback()));
        plainValues.put(key, plainValue);
    }

    /** Refuses a value that was read unless it is what the words say. They become a part of the key's range. */
    void require(final String key, final String text, final boolean isSo, final String words)
    {
        final SettingForm form = forms.get(key);
        forms.put(key, new SettingForm(form.kind(), form.range() + ", " + words, form.fallback()));
        if (!isSo)
        {
            throw wrong(key, text, "is not " + words);
        }
    }

    /** From now on this is the default of a key, and the listing says whose. */
    void setDefault(final String key, final String value, final String origin)
    {
        defaults.put(key, new DriverSetting(key, value, origin));
    }

    /**
     * @param key      of a size, for example {@code 64k}, {@code 16m}, {@code 1g}.
     * @param fallback when there is none, written the same way.
     * @param min      smallest allowed, in bytes.
     * @param max      largest allowed, in bytes.
     * @return the size in bytes.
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
     * @param key      of a duration, for example {@code 100us}, {@code 5ms}, {@code 2s}.
     * @param fallback when there is none, written the same way.
     * @param min      smallest allowed, in nanoseconds.
     * @param max      largest allowed, in nanoseconds.
     * @return the duration in nanoseconds.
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
     * @param key      of a whole number.
     * @param fallback when there is none; null when one is needed.
     * @param min      smallest allowed.
     * @param max      largest allowed.
     * @return the number.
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
     * @param key      of a choice between true and false.
     * @param fallback when there is none.
     * @return the choice.
     */
    public boolean flag(final String key, final boolean fallback)
    {
        final String text = text(key, Boolean.toString(fallback));
        read(key, SettingForm.Kind.CHOICE, "true, false", text.toLowerCase(Locale.ROOT));

        return switch (text.toLowerCase(Locale.ROOT))
        {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(key, text, "is neither true nor false");
        };
    }

    /**
     * @param key      of a choice.
     * @param type     with the choices.
     * @param fallback when there is none.
     * @param <E>      type of the choices.
     * @return the choice.
     */
    public <E extends Enum<E>> E choice(final String key, final Class<E> type, final E fallback)
    {
        final String text = text(key, fallback.name());
        for (final E constant : type.getEnumConstants())
        {
            if (constant.name().equalsIgnoreCase(text.replace('-', '_')))
            {
                read(key, SettingForm.Kind.CHOICE,
                    Arrays.stream(type.getEnumConstants()).map(E::toString).collect(Collectors.joining(", ")),
                    constant.toString());

                return constant;
            }
        }

        final List<String> names = new ArrayList<>();
        for (final E constant : type.getEnumConstants())
        {
            names.add(constant.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        }

        throw wrong(key, text, "is none of " + String.join(", ", names));
    }

    /**
     * An error about the value of a key.
     *
     * @param key  concerned.
     * @param text that was given.
     * @param why  it cannot be used.
     * @return the exception.
     */
    public ConfigException wrong(final String key, final String text, final String why)
    {
        final DriverSetting value = values.getOrDefault(key, aeron.getOrDefault(key, defaults.get(key)));
        final String origin = null == value ? "default" : value.origin();

        return new ConfigException("'" + key + "=" + text + "' (" + origin + ") " + why);
    }

    /**
     * Says that something is allowed, but hardly meant.
     *
     * @param key concerned.
     * @param why it does nothing.
     */
    void note(final String key, final String why)
    {
        notes.add(wrong(key, values.getOrDefault(key, aeron.get(key)).value(), why).getMessage());
    }

    /**
     * What is allowed, but hardly meant.
     *
     * @return a sentence for each; call it when all keys have been asked for.
     */
    public List<String> warnings()
    {
        final List<String> sentences = new ArrayList<>(notes);
        sentences.addAll(unknownEnvironment());

        return sentences;
    }

    /**
     * Refuses keys that nobody has asked for.
     *
     * @throws ConfigException naming the key and the nearest known one.
     */
    public void refuseUnknown()
    {
        AeronKeys.readWith(aeron());
        notes.addAll(unknown().refuse());
        aeron.values().stream()
            .filter((setting) -> "aeron.dir".equals(setting.key()) || setting.value().contains("${"))
            .forEach((setting) -> checkPath(setting.key(), setting.value()));
    }

    /**
     * Refuses keys that nobody has asked for, of those with a prefix: the others may be for another program.
     *
     * @param prefix of keys.
     * @throws ConfigException naming the key and the nearest known one.
     */
    public void refuseUnknown(final String prefix)
    {
        notes.addAll(new UnknownKeys(
            known, values.values().stream().filter((setting) -> setting.key().startsWith(prefix)).toList(), List.of()).refuse());
    }

    /**
     * Names the environment variables that look like a key and are none. They are not refused as such a key is: the
     * environment is not always the operator's own, and what starts containers puts the names of services there.
     *
     * @return a sentence for each; call it when all keys have been asked for.
     */
    public List<String> unknownEnvironment()
    {
        return unknown().environment();
    }

    /** Refuses the value of a key unless it is one of the markets, where those are named. */
    public void requireMarket(final String key, final String market)
    {
        if (has("belay.markets") && !List.of(text("belay.markets", null).strip().split("\\s*,\\s*", -1)).contains(market))
        {
            throw wrong(key, market, "is not in belay.markets: add it there, on all nodes");
        }
    }

    private UnknownKeys unknown()
    {
        return new UnknownKeys(known, values.values(), aeron.values());
    }

    /**
     * Every key that was asked for, and those of Aeron that were given, in the form of a property file.
     *
     * @return a line each, {@code key=value}, and behind a # where it came from.
     */
    public List<String> listing()
    {
        final Map<String, DriverSetting> all = new TreeMap<>(aeron);
        all.putAll(used);

        return PropertyFile.lines(all.values());
    }

    /**
     * @return how each key that was asked for is read; as a text where it was only looked for.
     */
    public Map<String, SettingForm> forms()
    {
        final Map<String, SettingForm> all = new TreeMap<>(forms);
        known.forEach((key) -> all.putIfAbsent(key, new SettingForm(SettingForm.Kind.TEXT, "", "")));

        return all;
    }

    /**
     * @return each key that was given or read, with one spelling for all values that were read as the same.
     */
    public Map<String, DriverSetting> inEffect()
    {
        final Map<String, DriverSetting> all = new TreeMap<>(aeron);
        all.putAll(values);
        used.forEach((key, setting) ->
            all.put(key, new DriverSetting(key, plainValues.getOrDefault(key, setting.value()), setting.origin())));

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

        final boolean isOpen = Long.MAX_VALUE == max || Integer.MAX_VALUE == max;
        read(key, kind, kind.text(min) + (isOpen ? " or more" : " to " + kind.text(max)), kind.text(value));

        return value;
    }
}
