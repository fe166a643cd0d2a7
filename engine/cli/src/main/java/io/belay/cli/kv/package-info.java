/** {@code belay kv}: the key-value store. */
package io.belay.cli.kv;
