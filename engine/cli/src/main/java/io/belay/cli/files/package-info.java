/** {@code belay files} and {@code belay rebuild}: announced files and the cold tier. */
package io.belay.cli.files;
