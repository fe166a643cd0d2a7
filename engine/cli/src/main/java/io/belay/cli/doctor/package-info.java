/**
 * The checks of {@code belay doctor}. None of them changes the machine's configuration.
 * <p>
 * Start with {@code Doctor}, which assembles the results and reuses the media driver's own startup checks. All kernel state is
 * read through {@code SystemFiles}, and all access to other machines goes through {@code Network}, so tests can substitute both.
 */
package io.belay.cli.doctor;
