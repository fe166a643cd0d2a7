package io.belay.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.driver.AeronKeys;
import io.belay.node.SettingForm;
import io.belay.node.Settings;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.support.text.Spelling;

/** The keys {@code belay.*}. It learns their defaults and ranges by having a node's own code read a sample. */
public final class KnownKeys
{
    private static final String STORES = "belay.kv.NAME.";
    private static final String PROFILE = "belay.driver.profile";
    private static final int SUGGESTED_MAX = 4;
    /** Has one of each thing whose keys are read only where it is there. Nothing that it names is opened. */
    private static final List<String> SAMPLE = List.of(
        "belay.node=NAME", "belay.dir=/none", "belay.node.NAME.id=1", "belay.node.NAME.endpoint=localhost:1",
        "belay.node.other.id=2", "belay.node.other.endpoint=localhost:2", "belay.markets=NAME", "belay.market.owner=NAME",
        "belay.market.standby=other", STORES + "markets=NAME", "belay.coordination.members=c@localhost:3",
        "belay.coordination.member=c", "belay.coordination.directory=/none", PROFILE + "=dev");
    /** Each changes the defaults of other keys. */
    private static final List<String> VARIANTS = List.of(PROFILE + "=frugal", "belay.market.standby.lost=ARBITER");

    private final Map<String, SettingForm> forms = sampleWith().settings().forms();
    private final List<KnownKey> keys = new ArrayList<>();

    /** Reads the meanings and the sample. */
    public KnownKeys()
    {
        this(meanings());
    }

    KnownKeys(final String meanings)
    {
        final Map<String, Map<String, SettingForm>> variants = new TreeMap<>();
        VARIANTS.forEach((variant) -> variants.put(variant.split("=", 2)[1], sampleWith(variant).settings().forms()));
        for (final String entry : meanings.replaceAll("(?m)^#.*\n", "").strip().split("\n(?=\\S)", -1))
        {
            final String[] parts = entry.split("\n", 2);
            final String[] head = parts[0].split(" ", 2);
            final SettingForm form = forms.get(head[0]);
            if (null == form || 1 == parts.length)
            {
                throw new IllegalStateException("meanings.txt has " + head[0] + " without a meaning, or no node reads that key");
            }

            keys.add(new KnownKey(
                head[0], 1 == head.length ? KnownKey.Scope.ANY : KnownKey.Scope.valueOf(head[1].toUpperCase(Locale.ROOT)),
                parts[1].strip().replaceAll("\\s+", " "), form, defaults(head[0], variants)));
        }
    }

    static String meanings()
    {
        try (InputStream in = KnownKeys.class.getResourceAsStream("meanings.txt"))
        {
            return new String(in.readAllBytes(), UTF_8);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * @param more lines {@code key=value}.
     * @return a node of no cluster, with the defaults for all else.
     */
    public static ConfiguredNode sampleWith(final String... more)
    {
        final Properties properties = new Properties();
        Stream.concat(SAMPLE.stream(), Stream.of(more)).map((line) -> line.split("=", 2))
            .forEach((parts) -> properties.setProperty(parts[0], parts[1]));

        return ConfiguredNode.allOf(Settings.of(properties)).get(0);
    }

    private String defaults(final String key, final Map<String, Map<String, SettingForm>> variants)
    {
        final String usual = forms.get(key).fallback();
        if (null == usual || PROFILE.equals(key)) // That depends on the machine, as its meaning says.
        {
            return "";
        }

        return usual + variants.entrySet().stream()
            .filter((variant) -> !Objects.equals(usual, variant.getValue().get(key).fallback()))
            .map((variant) -> "; with " + variant.getKey() + " " + variant.getValue().get(key).fallback())
            .collect(Collectors.joining());
    }

    /**
     * @param written a key, also with the name of a node, store or market in it.
     * @return what is known of it.
     */
    public Optional<KnownKey> find(final String written)
    {
        return keys.stream().filter((key) -> key.key().equals(written)).findFirst()
            .or(() -> keys.stream().filter((key) -> null != key.nameIn(written)).findFirst());
    }

    /**
     * @return keys that a node reads and {@code meanings.txt} lacks.
     */
    public List<String> withoutMeaning()
    {
        return forms.keySet().stream().filter((key) -> find(key).isEmpty()).toList();
    }

    /**
     * @param written what is no key.
     * @return the few that it is a part of, else the one that is written most like it; else none.
     */
    public List<String> meantBy(final String written)
    {
        final List<String> holding = keys.stream().map(KnownKey::key).filter((key) -> key.contains(written)).toList();
        if (!holding.isEmpty() && holding.size() <= SUGGESTED_MAX)
        {
            return holding;
        }

        final String[] words = written.split("\\.", -1);
        final String name = words.length > 3 ? words[2] : KnownKey.NAME;
        final List<String> candidates = new ArrayList<>(AeronKeys.all());
        keys.forEach((key) -> Stream.of(key.key(), key.named()).forEach((as) -> candidates.add(as.replace(KnownKey.NAME, name))));

        return Stream.ofNullable(Spelling.nearest(written, candidates)).toList();
    }

    /**
     * @return the table of OPERATIONS.md.
     */
    public String nodeTable()
    {
        return table("key", "", keys.stream().filter((key) -> !key.key().startsWith(STORES)));
    }

    /**
     * @return the table of STORE.md.
     */
    public String storeTable()
    {
        return table("`" + STORES + "`", STORES, keys.stream().filter((key) -> key.key().startsWith(STORES)));
    }

    private static String table(final String heading, final String prefix, final Stream<KnownKey> rows)
    {
        return "| " + heading + " | default | range | meaning |\n|---|---|---|---|\n" + rows
            .map((key) -> String.join(" | ",
                "| `" + key.key().substring(prefix.length()) + "`", key.defaults(), key.form().range(), key.meaning() + " |\n"))
            .map((row) -> row.replace("  ", " "))
            .collect(Collectors.joining());
    }
}
