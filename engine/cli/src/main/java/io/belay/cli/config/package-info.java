/**
 * {@code belay config}: checks, compares and explains settings.
 * <p>
 * Where to begin: {@link io.belay.cli.config.KnownKeys} combines the descriptions in {@code meanings.txt} with the default and
 * range that the parsing code declares for each key. {@link io.belay.cli.config.EffectiveSettings} computes the effective values
 * of a configuration, and {@link io.belay.cli.config.ConfigComparison} compares those of two machines.
 */
package io.belay.cli.config;
