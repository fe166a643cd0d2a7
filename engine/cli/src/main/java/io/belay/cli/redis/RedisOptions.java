package io.belay.cli.redis;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.common.SavedDefaults;
import io.belay.node.Settings;
import io.belay.node.config.RedisKeys;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code belay redis}. Each overrides a setting, and is validated as that setting. */
final class RedisOptions
{
    @Option(names = "--listen", paramLabel = "[HOST:]PORT",
        description = "TCP address on which to accept clients. Port 0 selects a free port (default: 127.0.0.1:6379).")
    private String listen;

    @Option(names = "--store", paramLabel = "NAME", description = "Store to serve (default: the only store).")
    private String store;

    @Option(names = "--no-store", description = "Serve only markets, and refuse the commands on keys.")
    private boolean isWithoutStore;

    @Option(names = "--read-markets", paramLabel = "NAME", split = ",",
        description = "Markets that clients may read as streams, by name or as PREFIX* (default: none).")
    private List<String> readMarkets;

    @Option(names = "--write-markets", paramLabel = "NAME", split = ",",
        description = "Markets to which clients may append with XADD, by name or as PREFIX* (default: none).")
    private List<String> writeMarkets;

    @Option(names = "--from", paramLabel = "HOST:PORT", split = ",",
        description = "Addresses of 'belay serve', from which markets are read while no node is running on this machine.")
    private List<String> servers;

    @Option(names = "--password-file", paramLabel = "FILE",
        description = "File of the users, one per line: NAME, read-only or read-write, and the password or sha256:HEX. Clients " +
            "must then authenticate.")
    private String passwordFile;

    @Option(names = "--tls-cert", paramLabel = "FILE",
        description = "Certificate chain in PEM format. Clients must then use TLS.")
    private String certificateFile;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Private key of the certificate, in PEM format.")
    private String keyFile;

    @Option(names = "--trusted-network",
        description = "Allow an address other than loopback without TLS. Passwords and data then cross the network unencrypted.")
    private boolean isNetworkTrusted;

    @Option(names = "--allow-flush", description = "Allow FLUSHALL and FLUSHDB, which delete all keys of the store.")
    private boolean isFlushAllowed;

    @Option(names = "--max-connections", paramLabel = "COUNT", description = "Limit of connections (default: 16384).")
    private String connectionsMax;

    @Option(names = "--max-memory", paramLabel = "SIZE",
        description = "Limit of the memory for the requests and replies of all connections; at most a third of the Java heap " +
            "(default: 256m).")
    private String memory;

    @Option(names = "--timeout", paramLabel = "DURATION",
        description = "How long a command waits for a store or a market that is unavailable, as during a failover (default: " +
            "30s).")
    private String timeout;

    @Option(names = SavedDefaults.DRIVER_OPTION, paramLabel = "DIR",
        description = "Directory of the media driver (default: from the configuration).")
    private String aeronDirectory;

    @Mixin
    private ConfigOptions config;

    @Mixin
    private LinkOptions link;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Loads the settings, and overrides them with the options that were given. */
    Settings settings()
    {
        if (isWithoutStore && null != store)
        {
            throw new ParameterException(spec.commandLine(), "--no-store contradicts --store: omit one of them");
        }

        final Map<String, Definition> overrides = new LinkedHashMap<>();
        overrides.put(RedisKeys.LISTEN, new Definition("--listen", listen));
        overrides.put(RedisKeys.STORE, new Definition("--store", store));
        overrides.put(RedisKeys.STORE_ENABLED,
            isWithoutStore ? new Definition("--no-store", "false") : Definition.flag("--store", null != store));
        overrides.put(RedisKeys.READ_MARKETS, Definition.list("--read-markets", readMarkets));
        overrides.put(RedisKeys.WRITE_MARKETS, Definition.list("--write-markets", writeMarkets));
        overrides.put(RedisKeys.FROM, Definition.list("--from", servers));
        overrides.put(RedisKeys.PASSWORD_FILE, file("--password-file", passwordFile));
        overrides.put(RedisKeys.TLS_CERTIFICATE, file("--tls-cert", certificateFile));
        overrides.put(RedisKeys.TLS_KEY, file("--tls-key", keyFile));
        overrides.put(RedisKeys.TRUSTED_NETWORK, Definition.flag("--trusted-network", isNetworkTrusted));
        overrides.put(RedisKeys.ALLOW_FLUSH, Definition.flag("--allow-flush", isFlushAllowed));
        overrides.put(RedisKeys.CONNECTIONS, new Definition("--max-connections", connectionsMax));
        overrides.put(RedisKeys.MEMORY, new Definition("--max-memory", memory));
        overrides.put(RedisKeys.TIMEOUT, new Definition("--timeout", timeout));
        overrides.put("aeron.dir", new Definition(
            SavedDefaults.DRIVER_OPTION, SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : null));

        Settings settings = config.settings(true, link.defines(false));
        for (final Map.Entry<String, Definition> each : overrides.entrySet())
        {
            final Definition definition = each.getValue();
            settings = null == definition.value ? settings : settings.with(each.getKey(), definition.value, definition.option);
        }

        return settings;
    }

    /** An empty value would unset the setting, so an unset shell variable could switch off authentication or TLS. */
    private Definition file(final String option, final String path)
    {
        if (null != path && path.isBlank())
        {
            throw new ParameterException(spec.commandLine(), option + " requires a file, but its value is empty");
        }

        return new Definition(option, path);
    }

    /** The value that an option gives to a setting, which is null if the option is absent. */
    private record Definition(String option, String value)
    {
        static Definition flag(final String option, final boolean isGiven)
        {
            return new Definition(option, isGiven ? "true" : null);
        }

        static Definition list(final String option, final List<String> values)
        {
            return new Definition(option, null == values ? null : String.join(",", values));
        }
    }
}
