/** {@code belay files} and {@code belay rebuild}: file distribution, backup to the cold tier, and restore from it. */
package io.belay.cli.files;
