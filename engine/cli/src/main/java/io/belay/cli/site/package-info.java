/** The commands for a second site: {@code site switch}, {@code site promote} and {@code rejoin}. */
package io.belay.cli.site;
