/** The {@code belay kv} commands, which serve, read and write key-value stores. Start with {@link io.belay.cli.kv.KvCommand}. */
package io.belay.cli.kv;
