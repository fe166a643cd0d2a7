/** Options and helpers that several families of commands share. */
package io.belay.cli.common;
